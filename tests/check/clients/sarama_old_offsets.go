package main

import "github.com/IBM/sarama"

// Releases before 1.50.2 take only the group's name.
func addOffset(producer sarama.SyncProducer, _ sarama.ConsumerGroupSession, last *sarama.ConsumerMessage) error {
	return producer.AddMessageToTxn(last, "relay", nil)
}
