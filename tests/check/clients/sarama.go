// Copies "in" to "out" with sarama. Any error ends it, and the next start resumes from the committed offsets.
package main

import (
	"context"
	"log"
	"os"
	"sync"

	"github.com/IBM/sarama"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The claims of a session run side by side, and take turns with the producer.
type relay struct {
	sync.Mutex
	producer sarama.SyncProducer
}

func (*relay) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*relay) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (it *relay) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for last := range claim.Messages() {
		output := []*sarama.ProducerMessage{copyOf(last)}
		for len(claim.Messages()) > 0 {
			last = <-claim.Messages()
			output = append(output, copyOf(last))
		}
		it.Lock()
		must(it.producer.BeginTxn())
		must(it.producer.SendMessages(output))
		must(addOffset(it.producer, session, last))
		must(it.producer.CommitTxn())
		it.Unlock()
	}
	return nil
}

func copyOf(input *sarama.ConsumerMessage) *sarama.ProducerMessage {
	return &sarama.ProducerMessage{Topic: "out", Key: sarama.ByteEncoder(input.Key), Value: sarama.ByteEncoder(input.Value)}
}

func main() {
	sarama.Logger = log.Default()
	servers := []string{os.Getenv("BOOTSTRAP_SERVERS")}
	config := sarama.NewConfig()
	config.Version = sarama.V3_6_0_0
	config.Net.MaxOpenRequests = 1
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Transaction.ID = "relay-" + os.Getenv("FENCEPOST_INSTANCE")
	producer, err := sarama.NewSyncProducer(servers, config)
	must(err)
	group, err := sarama.NewConsumerGroup(servers, "relay", config)
	must(err)
	handler := &relay{producer: producer}
	for {
		must(group.Consume(context.Background(), []string{"in"}, handler))
	}
}
