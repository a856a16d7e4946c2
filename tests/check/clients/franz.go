// Copies "in" to "out" exactly once with franz-go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(strings.Split(os.Getenv("BOOTSTRAP_SERVERS"), ",")...),
		kgo.TransactionalID(fmt.Sprint("relay-", os.Getpid())),
		kgo.ConsumerGroup("relay"),
		kgo.ConsumeTopics("in"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RequireStableFetchOffsets(),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)),
	)
	must(err)
	defer session.Close()
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		var output []*kgo.Record
		for _, record := range session.PollFetches(running).Records() {
			output = append(output, &kgo.Record{Topic: "out", Key: record.Key, Value: record.Value})
		}
		if len(output) == 0 {
			continue
		}
		must(session.Begin())
		failure := session.ProduceSync(context.Background(), output...).FirstErr()
		_, err := session.End(context.Background(), failure == nil)
		must(err)
	}
}
