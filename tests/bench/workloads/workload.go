// franz-go's contestant for tests/bench/client-workloads.
// usage: workload produce|read|relay BOOTSTRAP IN OUT COUNT
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func options(more ...kgo.Opt) []kgo.Opt {
	codecs := map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	}
	if os.Getenv("LEVEL") == "9" {
		// Its encoder has only four levels, and uses the third for zstd's 6 to 9.
		codecs["zstd"] = codecs["zstd"].WithLevel(3)
	}
	if path := os.Getenv("CA"); path != "" {
		pem, err := os.ReadFile(path)
		must(err)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(pem)
		more = append(more, kgo.DialTLSConfig(&tls.Config{RootCAs: roots}))
	}
	return append(more, kgo.SeedBrokers(os.Args[2]), kgo.MaxBufferedRecords(1_000_000),
		kgo.ProducerBatchCompression(codecs[os.Getenv("CODEC")]), kgo.ProducerLinger(5*time.Millisecond))
}

// corpus.h describes the format.
func nextField(at *[]byte) (field []byte) {
	length := int32(binary.NativeEndian.Uint32(*at))
	*at = (*at)[4:]
	if length >= 0 {
		field, *at = (*at)[:length], (*at)[length:]
	}
	return field
}

func openCorpus() (records [][]byte) {
	file, err := os.Open(os.Args[3])
	must(err)
	info, err := file.Stat()
	must(err)
	at, err := syscall.Mmap(int(file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_PRIVATE|syscall.MAP_POPULATE)
	must(err)
	for len(at) > 0 {
		records = append(records, at)
		nextField(&at)
		nextField(&at)
		for nextField(&at) != nil {
			nextField(&at)
		}
	}
	return records
}

func produce(count int) {
	threads, err := strconv.Atoi(os.Getenv("THREADS"))
	must(err)
	client, err := kgo.NewClient(options(kgo.MaxBufferedBytes(32 << 20))...)
	must(err)
	corpus, background := openCorpus(), context.Background()
	var delays []float64 // promises run one at a time
	sendFrom := func(first, end int) {
		for i := first; i < end; i += threads {
			at := corpus[i%len(corpus)]
			record := &kgo.Record{Topic: os.Args[4], Key: nextField(&at), Value: nextField(&at)}
			for name := nextField(&at); name != nil; name = nextField(&at) {
				if record.Headers == nil {
					record.Headers = make([]kgo.RecordHeader, 0, 4)
				}
				record.Headers = append(record.Headers, kgo.RecordHeader{Key: unsafe.String(&name[0], len(name)), Value: nextField(&at)})
			}
			promise := func(_ *kgo.Record, err error) { must(err) }
			if i%101 == 1 {
				sent := time.Now()
				promise = func(_ *kgo.Record, err error) {
					must(err)
					delays = append(delays, time.Since(sent).Seconds()*1000)
				}
			}
			client.Produce(background, record, promise)
		}
	}
	sendFrom(0, 1)
	must(client.Flush(background))
	begin := time.Now()
	var senders sync.WaitGroup
	for i := range threads {
		senders.Go(func() { sendFrom(i+1, count) })
	}
	senders.Wait()
	must(client.Flush(background))
	taken := time.Since(begin)
	slices.Sort(delays)
	fmt.Printf("%.3f %.3f\n", taken.Seconds()*1000, delays[len(delays)*99/100])
}

func main() {
	relays, output := os.Args[1] == "relay", os.Args[4]
	count, err := strconv.Atoi(os.Args[5])
	must(err)
	if os.Args[1] == "produce" {
		produce(count)
		return
	}
	session, err := kgo.NewGroupTransactSession(options(
		kgo.TransactionalID(output), kgo.ConsumerGroup(output),
		kgo.ConsumeTopics(os.Args[3]), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RequireStableFetchOffsets(), kgo.FetchMaxPartitionBytes(4<<20), kgo.FetchMaxBytes(16<<20),
		kgo.ConcurrentTransactionsBackoff(time.Millisecond),
	)...)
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
			session.Produce(background, &kgo.Record{Topic: output, Key: it.Key, Value: it.Value, Headers: it.Headers}, promise)
		})
		committed, err := session.End(background, kgo.TryCommit)
		must(err)
		if committed {
			seen += fetches.NumRecords()
		}
	}
	expected, err := strconv.Atoi(os.Getenv("VALUE_BYTES"))
	must(err)
	if !relays && bytes != expected {
		log.Fatal("the values have the wrong size")
	}
	fmt.Printf("%.3f 0\n", time.Since(begin).Seconds()*1000)
}
