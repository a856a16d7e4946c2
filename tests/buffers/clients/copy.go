// For each codec, copies COUNT records from the topic fencepost-CODEC to franz-go-CODEC.
// usage: copy BOOTSTRAP COUNT CODEC...
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func copyTopic(bootstrap string, count int, codec string) {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(bootstrap), kgo.ConsumeTopics("fencepost-"+codec),
		kgo.DefaultProduceTopic("franz-go-"+codec), kgo.ProducerBatchCompression(codecs[codec]),
		kgo.ProducerLinger(100*time.Millisecond), kgo.FetchMaxWait(100*time.Millisecond),
	)
	must(err)
	defer client.Close()
	background := context.Background()
	for count > 0 {
		fetches := client.PollFetches(background)
		must(fetches.Err())
		for _, it := range fetches.Records() {
			record := &kgo.Record{Key: it.Key, Value: it.Value, Headers: it.Headers}
			client.Produce(background, record, func(_ *kgo.Record, err error) { must(err) })
			count--
			if count == 0 || len(it.Headers) > 0 && it.Headers[len(it.Headers)-1].Key == "flush" {
				must(client.Flush(background))
			}
		}
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[2])
	must(err)
	for _, codec := range os.Args[3:] {
		copyTopic(os.Args[1], count, codec)
	}
}
