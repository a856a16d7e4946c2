// franz-go's contestant for tests/bench/client-workloads.
// usage: workload read|relay BOOTSTRAP IN OUT COUNT
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	relays, output := os.Args[1] == "relay", os.Args[4]
	count, err := strconv.Atoi(os.Args[5])
	must(err)
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(os.Args[2]), kgo.TransactionalID(output), kgo.ConsumerGroup(output),
		kgo.ConsumeTopics(os.Args[3]), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RequireStableFetchOffsets(), kgo.FetchMaxPartitionBytes(4<<20), kgo.FetchMaxBytes(16<<20),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(5*time.Millisecond),
		kgo.MaxBufferedRecords(1_000_000), kgo.ConcurrentTransactionsBackoff(time.Millisecond),
	)
	must(err)
	background := context.Background()
	var begin time.Time
	bytes := 0
	for seen := 0; seen < count; {
		fetches := session.PollFetches(background)
		must(fetches.Err())
		if fetches.NumRecords() == 0 {
			continue
		}
		if seen == 0 {
			begin = time.Now()
		}
		if !relays {
			fetches.EachRecord(func(it *kgo.Record) { bytes += len(it.Value) })
			seen += fetches.NumRecords()
			continue
		}
		must(session.Begin())
		promise := func(_ *kgo.Record, err error) { must(err) }
		fetches.EachRecord(func(it *kgo.Record) {
			session.Produce(background, &kgo.Record{Topic: output, Key: it.Key, Value: it.Value}, promise)
		})
		committed, err := session.End(background, kgo.TryCommit)
		must(err)
		if committed {
			seen += fetches.NumRecords()
		}
	}
	expected, err := strconv.Atoi(os.Getenv("VALUE_BYTES"))
	if err != nil {
		expected = 100 * count
	}
	if !relays && bytes != expected {
		log.Fatal("the values have the wrong size")
	}
	fmt.Printf("%.3f\n", time.Since(begin).Seconds()*1000)
}
