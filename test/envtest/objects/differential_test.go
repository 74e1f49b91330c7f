// Package objects_test compares the object checks with a real API server.
package objects_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/openapi"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var (
	chartFolder = flag.String("charts", "", "folder of charts and chart archives to use instead of our own; NAME.yaml holds values that chart NAME needs")
	mutations   = flag.Int("mutations", 40, "mutations per chart that change an object; a chart of over 60 objects gets a tenth")
	seed        = flag.Uint64("seed", 1, "seed of the mutations")
)

// decoys is how many other values are written beside the mutated one, so that the search has a choice.
const decoys = 20

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type tally struct{ mutated, refused, errors, warnings, located int }

// trial compares the verdicts on one chart.
type trial struct {
	*testing.T
	server  client.Client
	tools   chartcheck.Tools
	release chartcheck.Release
	base    values.Layer
	// answers holds the server's by the digest of the object, so that only changed objects are sent.
	answers map[string]error
	total   *tally
}

func TestAgreementWithDryRun(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs each value of an unexpected type.
	server, version := startPlain(t)
	crds := &openapi.CRDs{Client: discovery.NewDiscoveryClientForConfigOrDie(server.Config).RESTClient()}
	tools := chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: render.NewInProcess(), CRDs: crds.Current}
	var total tally
	for _, c := range chartsToTry() {
		t.Run(c.Ref.Name, func(t *testing.T) {
			text, _ := os.ReadFile(filepath.Join(cmp.Or(*chartFolder, "testdata"), c.Ref.Name+".yaml"))
			trial{
				T: t, server: server.Connect(t, server.Config), tools: tools, answers: map[string]error{}, total: &total,
				base: values.Tree(values.FreeForm, "values", must(values.Decode(text))),
				release: chartcheck.Release{
					Key: object.ReleaseKey{Name: "shop", Namespace: "default"}, Chart: c, Applier: chartcheck.Flux,
					Capabilities: render.BuiltIn(version), Fields: chartcheck.Fields{Spec: "spec"},
				},
			}.run()
		})
	}
	t.Logf("%+v", total)
	if found := total.errors + total.warnings; found == 0 || found*100 < total.refused*98 || total.located*100 < found*90 {
		t.Error("want 98% of the refusals found, and 90% of those at the mutated value")
	}
}

func chartsToTry() []*chart.Chart {
	limits := chart.DefaultLimits()
	if *chartFolder == "" {
		return []*chart.Chart{
			must(chart.FromArchive(must(charts.Archive("10.4.1")), limits)),
			must(chart.Open(os.DirFS("../../.."), "charts/portcullis", limits)),
		}
	}
	var out []*chart.Chart
	for _, entry := range must(os.ReadDir(*chartFolder)) {
		if filepath.Ext(entry.Name()) != ".yaml" {
			out = append(out, must(chart.Open(os.DirFS(*chartFolder), entry.Name(), limits)))
		}
	}
	return out
}

func (t trial) run() {
	t.release.Effective = values.Merge(t.base)
	baseline, known, err := t.release.Render(t.Context(), t.tools)
	if err != nil {
		t.Fatal(err)
	}
	if refusal := t.dryRun(baseline); refusal != nil || (finding.Verdict{Faults: known}).Refused() {
		t.Fatalf("without a mutation the server says %v, and we %v", refusal, known)
	}
	leaves := values.Merge(values.Tree(values.FreeForm, "values", t.tools.Schemas.Known(t.release.Chart))).Leaves()
	wanted, random, tried := *mutations, rand.New(rand.NewPCG(*seed, 0)), map[string]bool{}
	if len(baseline.Objects) > 60 {
		wanted /= 10
	}
	candidates, unchanged := likelyRendered(leaves, baseline), stable(baseline)
	start := t.total.mutated
	for attempts := 0; t.total.mutated-start < wanted && len(candidates) > 0 && attempts < 20*wanted; attempts++ {
		i := random.IntN(len(candidates))
		path, value := candidates[i].Path, mutate(random, candidates[i])
		name := fmt.Sprintf("%s=%#v", path, value)
		if tried[name] || reflect.DeepEqual(value, candidates[i].Value) {
			continue
		}
		tried[name] = true
		var layers []values.Layer
		for range decoys {
			if decoy := pick(random, leaves...); decoy.Value != nil && !slices.Equal(decoy.Path, path) {
				layers = append(layers, layerOf(decoy.Path, decoy.Value))
			}
		}
		t.release.Effective = values.Merge(append(layers, t.base, layerOf(path, value))...)
		rendered, faults, err := t.release.Render(t.Context(), t.tools)
		switch {
		case err != nil: // The templates refuse it, so no server sees it.
		case stable(rendered) == unchanged && len(faults) == len(known) && t.dryRun(rendered) == nil:
			candidates = slices.Delete(candidates, i, i+1)
		default:
			t.compare(name, path, t.dryRun(rendered), slices.DeleteFunc(faults, notForTheServer))
		}
	}
	t.Logf("%s: %d mutations", t.release.Chart.Ref, t.total.mutated-start)
}

// notForTheServer reports whether a dry run cannot confirm a fault. The server accepts images and probes that the kubelet fails on.
func notForTheServer(f finding.Fault) bool {
	ofKubelet := strings.Contains(f.Message, "so the container never starts") || strings.Contains(f.Message, "names no port of its container")
	return f.Code != finding.ObjectInvalid || ofKubelet
}

// likelyRendered saves a large chart the renders for values that no object holds under the same key.
func likelyRendered(leaves []values.Leaf, baseline *render.Result) []values.Leaf {
	text := string(must(json.Marshal(baseline.Objects)))
	return slices.DeleteFunc(slices.Clone(leaves), func(leaf values.Leaf) bool {
		value := must(json.Marshal(leaf.Value))
		trivial := slices.Contains([]string{"{}", "[]", `""`, "true", "false"}, string(value))
		return len(baseline.Objects) > 60 && (trivial || !strings.Contains(text, fmt.Sprintf("%q:%s", leaf.Path[len(leaf.Path)-1], value)))
	})
}

// stable returns a digest of a render without the kinds that differ whatever the values are: random Secrets and hashed Jobs.
func stable(rendered *render.Result) string {
	var content []any
	for _, u := range rendered.WithHooks() {
		if u.GetKind() != "Secret" && u.GetKind() != "Job" {
			content = append(content, u.Object)
		}
	}
	return values.Digest(map[string]any{"": content})
}

func (t trial) compare(name string, path values.Path, refusal error, faults []finding.Fault) {
	t.total.mutated++
	refused := finding.Verdict{Faults: faults}.Refused()
	if refusal == nil {
		if refused {
			t.Errorf("false refusal of %s: %s", name, faults[0].Line())
		}
		return
	}
	t.total.refused++
	switch {
	case refused:
		t.total.errors++
	case len(faults) > 0:
		t.total.warnings++
		t.Logf("only a warning for %s: %s", name, faults[0].Line())
	default:
		t.Logf("missed %s: %v", name, refusal)
		return
	}
	if slices.ContainsFunc(faults, func(f finding.Fault) bool {
		rest, below := strings.CutPrefix(f.Field, path.Under("values"))
		return below && (rest == "" || rest[0] == '.' || rest[0] == '[')
	}) {
		t.total.located++
	} else {
		t.Logf("misplaced %s: %s", name, faults[0].Line())
	}
}

// dryRun returns the first refusal of a server-side apply. Kinds that the server does not have are left out.
func (t trial) dryRun(rendered *render.Result) error {
	for _, u := range rendered.WithHooks() {
		digest := values.Digest(u.Object)
		if _, asked := t.answers[digest]; !asked {
			t.answers[digest] = t.apply(u.DeepCopy())
		}
		if err := t.answers[digest]; err != nil {
			return err
		}
	}
	return nil
}

func (t trial) apply(u *unstructured.Unstructured) error {
	if namespace, _, _ := unstructured.NestedFieldNoCopy(u.Object, "metadata", "namespace"); namespace == nil || namespace == "" {
		u.SetNamespace("default")
	}
	err := t.server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(u), client.DryRunAll, client.FieldOwner("test"), client.ForceOwnership)
	if meta.IsNoMatchError(err) {
		return nil
	}
	return err
}
