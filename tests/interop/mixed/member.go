// A cooperative member for mixed_groups.py. usage: member BOOTSTRAP TOPIC NAME
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	topic, name := os.Args[2], os.Args[3]
	assigned := func(ctx context.Context, client *kgo.Client, partitions map[string][]int32) {
		for _, it := range partitions[topic] {
			fmt.Println("assigned", it)
			if name == "late" {
				offsets := map[string]map[int32]kgo.EpochOffset{topic: {it: {Epoch: -1, Offset: 777}}}
				client.CommitOffsetsSync(ctx, offsets, nil)
			}
		}
	}
	revoked := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		if len(partitions[topic]) > 0 {
			time.Sleep(2 * time.Second)
		}
		for _, it := range partitions[topic] {
			fmt.Println("revoked", it)
		}
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.ClientID(name),
		kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.Balancers(kgo.CooperativeStickyBalancer()), kgo.HeartbeatInterval(300*time.Millisecond),
		kgo.OnPartitionsAssigned(assigned), kgo.OnPartitionsRevoked(revoked))
	if err != nil {
		panic(err)
	}
	for {
		client.PollFetches(context.Background())
	}
}
