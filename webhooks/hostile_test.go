package webhooks

import (
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hostile are objects made to take a check's time, each with about n values.
func hostile() map[string]func(n int) string {
	spec := func(text string) string { return coreOf(`{"name":"gitlab","namespace":"prod"}`, text, `{}`) }
	given := func(text string) string {
		return spec(`{"version":{"type":"Static","version":"10.4.1"},"hostname":"gitlab.example.com","chart":{"values":` + text + `}}`)
	}
	labelled := func(text string) string { return coreOf(`{"name":"gitlab",`+text+`}`, `{}`, `{}`) }
	secrets := func(text string) string {
		return fmt.Sprintf(`{"apiVersion":"apps.gitlab.com/v2alpha1","kind":"GitLabSecrets","metadata":{"name":"a"},"spec":{"secrets":%s}}`, text)
	}
	return map[string]func(n int) string{
		"unknown keys":                  func(n int) string { return given(table(n, "1")) },
		"unknown keys of a subchart":    func(n int) string { return given(`{"gitlab":{"webservice":` + table(n, "1") + `}}`) },
		"unknown globals that are null": func(n int) string { return given(`{"global":` + table(n, "null") + `}`) },
		"keys that are nearly known ones": func(n int) string {
			return given(`{"gitlab":` + strings.ReplaceAll(table(n, "1"), "k", "gitlab-shell") + `}`)
		},
		"a map where a text belongs":  func(n int) string { return given(`{"global":{"hosts":{"domain":` + table(n, "1") + `}}}`) },
		"a list where a text belongs": func(n int) string { return given(`{"global":{"hosts":{"domain":` + list(n, "1") + `}}}`) },
		"a deep map": func(n int) string {
			return given(strings.Repeat(`{"a":`, 95) + table(n, "1") + strings.Repeat("}", 95))
		},
		"many deep maps": func(n int) string {
			return given(table(n/60, strings.Repeat(`{"a":`, 60)+"1"+strings.Repeat("}", 60)))
		},
		"many secrets in many faults": func(n int) string { return given(strings.ReplaceAll(table(n, `"k-secret"`), "k", "password-")) },
		"a secret of many lines":      func(n int) string { return given(`{"password":"` + strings.Repeat(`secret\n`, n) + `","x":1}`) },
		"labels with one bad value":   func(n int) string { return labelled(`"labels":` + table(n, `"%"`)) },
		"annotations with bad keys":   func(n int) string { return labelled(`"annotations":` + strings.ReplaceAll(table(n, `"a"`), "k", "%")) },
		"bad finalizers":              func(n int) string { return labelled(`"finalizers":` + list(n, `"%"`)) },
		"bad entries of valuesFrom": func(n int) string {
			return spec(`{"chart":{"valuesFrom":` + list(n/3, `{"kind":"x","name":"%"}`) + `}}`)
		},
		"secrets without a name":    func(n int) string { return secrets(list(n, `{}`)) },
		"generators without a type": func(n int) string { return secrets(list(100, `{"name":"a","generators":`+list(n/100, `{}`)+`}`)) },
	}
}

func table(n int, value string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, `,"k%06d":%s`, i, value)
	}
	return "{" + b.String()[1:] + "}"
}

func list(n int, item string) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }

// objectOf reads an object as the webhook does.
func objectOf(tb testing.TB, text string) *unstructured.Unstructured {
	tb.Helper()
	u, err := decode([]byte(text))
	if err != nil {
		tb.Fatal(err)
	}
	return u
}

// TestAReviewCostsWhatTheObjectWeighs: twice the values take twice the memory, and not four times. Nothing is timed; the
// benchmark below says what the largest of these objects take.
func TestAReviewCostsWhatTheObjectWeighs(t *testing.T) {
	reviewer := reviewerOf(t, nothing)
	taken := func(text string) float64 {
		next, stored := objectOf(t, text), objectOf(t, text)
		next.Object["spec"].(map[string]any)["edition"] = "ce"
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := reviewer.Review(t.Context(), admit.Request{New: next, Old: stored}); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return float64(after.TotalAlloc - before.TotalAlloc)
	}
	for name, shape := range hostile() {
		t.Run(name, func(t *testing.T) {
			taken(shape(1000)) // What is worked out once about a chart is no part of it.
			once, twice := taken(shape(3000)), taken(shape(6000))
			if twice > 2.6*once {
				t.Errorf("twice the values take %.1f times the memory: %.0f MiB and %.0f MiB", twice/once, once/(1<<20), twice/(1<<20))
			}
		})
	}
}

// BenchmarkHostileObjects is the processor time that a review of the largest object of each shape takes: as many values as
// are accepted, or one MiB.
func BenchmarkHostileObjects(b *testing.B) {
	handler := handlerOf(b, nothing)
	shapes := hostile()
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		b.Run(name, func(b *testing.B) {
			n := values.CountLimit - 100
			text := shapes[name](n)
			for len(text) > admit.MaxSize {
				n = n * 9 / 10
				text = shapes[name](n)
			}
			req := request(b, objectOf(b, text), nil)
			before := processorTime(b)
			for b.Loop() {
				handler.Handle(b.Context(), req)
			}
			b.ReportMetric(float64(len(text)>>10), "KiB")
			b.ReportMetric((processorTime(b)-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// TestAnObjectWithMoreValuesThanAnyChartTakes is refused before any check that takes its time for each value.
func TestAnObjectWithMoreValuesThanAnyChartTakes(t *testing.T) {
	u := objectOf(t, hostile()["unknown keys"](values.CountLimit))
	answer := handlerOf(t, nothing).Handle(t.Context(), request(t, u, nil))
	want := "has too many keys and list items (50013; the limit is 50000)\n" +
		"  Fix: remove chart values; those in spec.chart.valuesFrom count too"
	if answer.Allowed || !strings.Contains(answer.Result.Message, want) {
		text, _ := json.Marshal(answer.Result)
		t.Errorf("answered with %s, want %q", text, want)
	}
}
