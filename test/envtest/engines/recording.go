package engines

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var (
	// Two recordings show whether a refactoring has changed the behaviour.
	folder = flag.String("record-behaviour", "", "a folder for the writes, statuses and events of each spec")

	mu sync.Mutex
	// lines has the recording of the current spec, by namespace.
	lines = map[string][]string{}

	// These parts differ between runs, so a recording leaves them out.
	namespaceName   = regexp.MustCompile(`spec-[a-z0-9]{5}\b`)
	timestamp       = regexp.MustCompile(`(\d{4}-\d\d-\d\dT)?\d\d:\d\d:\d\d|@\d{10}`)
	identifier      = regexp.MustCompile(`\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b[0-9a-f]{6,}\b`)
	resourceVersion = regexp.MustCompile(`"resourceVersion":"\d+"`)

	unsafeInName = regexp.MustCompile(`\W+`)
)

// After each spec, its recording goes to a file that is named after it.
var _ = ginkgo.ReportAfterEach(func(report ginkgo.SpecReport) {
	mu.Lock()
	defer mu.Unlock()
	if len(lines) == 0 {
		return
	}

	var instances []string
	for _, recorded := range lines {
		instances = append(instances, numberIdentifiers(strings.Join(recorded, "\n")+"\n"))
	}
	clear(lines)
	slices.Sort(instances) // Trials run side by side.

	name := fmt.Sprintf("%.200s.txt", unsafeInName.ReplaceAllString(report.FullText(), "-"))
	gomega.Expect(os.MkdirAll(*folder, 0o755)).To(gomega.Succeed())
	text := strings.Join(instances, "\n")
	gomega.Expect(os.WriteFile(filepath.Join(*folder, name), []byte(text), 0o644)).To(gomega.Succeed())
})

// numberIdentifiers replaces UIDs and digests, which differ between runs, and keeps equal ones equal.
func numberIdentifiers(text string) string {
	numbers := map[string]int{}
	return identifier.ReplaceAllStringFunc(text, func(found string) string {
		if numbers[found] == 0 {
			numbers[found] = len(numbers) + 1
		}
		return fmt.Sprintf("#%d", numbers[found])
	})
}

// withoutTimeAndPlace replaces timestamps and generated namespace names by placeholders.
func withoutTimeAndPlace(text string) string {
	return timestamp.ReplaceAllString(namespaceName.ReplaceAllString(text, "NAMESPACE"), "TIME")
}

// Note adds a line to the recording of a namespace.
func Note(namespace, line string) {
	if *folder == "" {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	lines[namespace] = append(lines[namespace], withoutTimeAndPlace(strings.ReplaceAll(line, "\n", " ")))
}

// recordWrites returns a client whose writes are recorded.
func recordWrites(c client.Client) client.Client {
	if *folder == "" {
		return c
	}

	watching, watches := c.(client.WithWatch)
	gomega.Expect(watches).To(gomega.BeTrue(), "cannot record the writes of a %T; use client.NewWithWatch", c)
	return world.Through(watching, func(_ context.Context, call world.Call, send func() error) error {
		if call.Reads() {
			return send()
		}

		sent := encode(call.Object)
		err := send()
		Note(namespaceName.FindString(sent), fmt.Sprintf("%s failed=%t %s", call, err != nil, describe(call, sent)))
		return err
	})
}

// describe gives a status or a record in full, and an applied object as a checksum.
func describe(call world.Call, sent string) string {
	if call.Verb == "apply" {
		stable := withoutTimeAndPlace(resourceVersion.ReplaceAllString(sent, ""))
		sum := sha256.Sum256([]byte(identifier.ReplaceAllString(stable, "")))
		return fmt.Sprintf("sum%x", sum[:4])
	}

	switch o := call.Object.(type) {
	case *corev1.ConfigMap:
		return encode(o.Data)
	case *corev1.Secret:
		return encode(slices.Sorted(maps.Keys(o.Data)))
	case *unstructured.Unstructured:
		if call.Sub == "status" {
			return encode(o.Object["status"])
		}
		return o.GetKind() + " " + encode(o.GetAnnotations())
	}
	return ""
}

// encode returns a value as JSON.
func encode(value any) string {
	text, err := json.Marshal(value)
	gomega.Expect(err).NotTo(gomega.HaveOccurred())
	return string(text)
}

// RecordEvents returns a recorder whose events are recorded too.
func RecordEvents(next events.EventRecorder) events.EventRecorder { return eventRecorder{next} }

type eventRecorder struct{ events.EventRecorder }

func (r eventRecorder) Eventf(regarding, related runtime.Object, eventType, reason, action, note string, args ...any) {
	if o, isObject := regarding.(client.Object); isObject {
		Note(o.GetNamespace(), fmt.Sprintf("event %s %s %s: %s", eventType, reason, action, fmt.Sprintf(note, args...)))
	}
	r.EventRecorder.Eventf(regarding, related, eventType, reason, action, note, args...)
}
