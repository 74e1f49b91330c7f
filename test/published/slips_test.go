//go:build bridge

package published_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	nodes "go.yaml.in/yaml/v3"
	"helm.sh/helm/v3/pkg/chart/loader"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var (
	slipCount = flag.Int("slips", 30, "how many seeded slips to try")
	firstSlip = flag.Int("first-slip", 1, "the seed of the first slip")
	slipChart = flag.String("slip-chart", "", "the archive of a published GitLab chart 10, in place of the stand-in")
)

// slip is a values file with one mistake.
type slip struct {
	slipKind
	path string
	// text has the mistake, and without has no entry in its place.
	text, without []byte
	// own are the lines of the mistake, and around those of the maps that it is in or belongs in.
	own, around []int
}

func encode(t *testing.T, root *nodes.Node) []byte {
	t.Helper()
	text, err := nodes.Marshal(root)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func parse(t *testing.T, text []byte) *nodes.Node {
	t.Helper()
	root := &nodes.Node{}
	if err := nodes.Unmarshal(text, root); err != nil {
		t.Fatal(err)
	}
	return root
}

func newSlip(t *testing.T, correct []byte, seed int) slip {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	s := slip{slipKind: slipKinds()[seed%len(slipKinds())]}
	var root *nodes.Node
	var chosen *entry
	for chosen == nil || !s.make(chosen, random) {
		root = parse(t, correct)
		all := entriesOf(root, nil)
		chosen = all[random.IntN(len(all))]
	}
	s.path = chosen.String()
	s.text = encode(t, root)
	written := entriesOf(parse(t, s.text), nil)
	for i, e := range entriesOf(root, nil) {
		if e.key == chosen.key {
			s.own = append(s.own, written[i].key.Line)
			s.own = append(s.own, linesOf(written[i].value)...)
		} else if strings.HasPrefix(s.path, e.String()+".") {
			s.around = append(s.around, written[i].key.Line)
		}
	}
	chosen.remove()
	s.without = encode(t, root)
	return s
}

func linesOf(n *nodes.Node) []int {
	var lines []int
	for i := range strings.Count(n.Value, "\n") + 1 {
		lines = append(lines, n.Line+i)
	}
	for _, child := range n.Content {
		lines = append(lines, linesOf(child)...)
	}
	return lines
}

// reported is a finding of the command.
type reported struct {
	File, Field, Code, Message, Remedy string
	Line                               int
}

// isConsequence reports whether a finding says that something is missing. It stands at the value that needs it, such
// as the host of a database without a password, and does not call that value wrong.
func (f reported) isConsequence() bool { return f.Code == "NotProvided" || f.Code == "NoRoute" }

// slipBench has the command and Helm, for one chart.
type slipBench struct {
	*testing.T
	helm           *judge
	command, chart string
}

// newSlipBench leaves out the stand-in's root schema, which the published charts do not have.
func newSlipBench(t *testing.T) slipBench {
	t.Helper()
	b := slipBench{T: t, command: program.Command(t), chart: *slipChart}
	if b.chart != "" {
		b.helm = newJudge(t, b.chart)
		return b
	}
	archive, err := charts.GitLab().Archive("10.3.0")
	if err != nil {
		t.Fatal(err)
	}
	b.chart = t.TempDir()
	b.helm = newJudge(t, b.write(t.TempDir(), "gitlab.tgz", archive))
	b.helm.files = slices.DeleteFunc(b.helm.files, func(f *loader.BufferedFile) bool { return f.Name == "values.schema.json" })
	for _, f := range b.helm.files {
		b.write(b.chart, f.Name, f.Data)
	}
	return b
}

func (b slipBench) write(folder, name string, data []byte) string {
	file := filepath.Join(folder, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, data, 0o600)); err != nil {
		b.Fatal(err)
	}
	return file
}

func (b slipBench) install(text []byte) judgement {
	var tree map[string]any
	if err := yaml.Unmarshal(text, &tree); err != nil {
		b.Fatal(err)
	}
	return b.helm.install(tree)
}

// validate returns the findings in the values file.
func (b slipBench) validate(text []byte) []reported {
	cmd := exec.CommandContext(b.Context(), b.command, "helm", "validate", "gitlab", b.chart, "-n", "team", "-f", "mine.yaml", "-o", "json")
	cmd.Dir = filepath.Dir(b.write(b.TempDir(), "mine.yaml", text))
	output, failure := cmd.Output()
	var report struct{ Results []reported }
	if err := json.Unmarshal(output, &report); err != nil {
		b.Fatal(failure, err)
	}
	return slices.DeleteFunc(report.Results, func(f reported) bool { return f.File != "mine.yaml" })
}

var suggestedKey = regexp.MustCompile(`^did you mean "([\w-]+)"\?`)

// checkSuggestion requires that the suggested name changes the render.
func (b slipBench) checkSuggestion(s slip, f reported, slipped judgement) {
	match := suggestedKey.FindStringSubmatch(f.Remedy)
	if match == nil || f.Code != "UnknownValue" {
		return
	}
	root := parse(b.T, s.text)
	for _, e := range entriesOf(root, nil) {
		if e.key.Line == f.Line {
			e.key.Value = match[1]
		}
	}
	if b.install(encode(b.T, root)) == slipped {
		b.Errorf("%s %s: %q changes nothing", s.name, s.path, f.Remedy)
	}
}

func correctValues(t *testing.T) []byte {
	t.Helper()
	if *slipChart != "" {
		return []byte(testfile.Text(t, "testdata/published.yaml"))
	}
	return []byte(testfile.Text(t, "testdata/stand-in.yaml"))
}

// Law G14. The judge is Helm's render, and the command runs as a program.
func TestASlipIsReportedAtItsLine(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	b := newSlipBench(t)
	correct := correctValues(t)
	intended := b.install(correct)
	if intended.refusal != "" || b.install(correct) != intended {
		t.Fatalf("the correct values do not render, or not always alike: %s", intended.refusal)
	}
	before := b.validate(correct)
	var mattered, atLine, blaming, followed int
	for seed := *firstSlip; seed < *firstSlip+*slipCount; seed++ {
		s := newSlip(t, correct, seed)
		slipped := b.install(s.text)
		if slipped == intended || s.movesValue && slipped.refusal == "" && slipped != b.install(s.without) {
			continue
		}
		mattered++
		found := slices.DeleteFunc(b.validate(s.text), func(f reported) bool {
			isOld := slices.ContainsFunc(before, func(old reported) bool { return old.Field == f.Field && old.Code == f.Code })
			return isOld || slices.Contains(s.around, f.Line)
		})
		isOwn := func(f reported) bool { return slices.Contains(s.own, f.Line) }
		label := fmt.Sprintf("seed %d, %s %s", seed, s.name, s.path)
		if at := slices.IndexFunc(found, isOwn); at >= 0 {
			atLine++
			b.checkSuggestion(s, found[at], slipped)
		} else {
			t.Logf("%s: not reported at its line; Helm says %.100q", label, slipped.refusal)
		}
		found = slices.DeleteFunc(found, isOwn)
		if slices.ContainsFunc(found, reported.isConsequence) {
			followed++
		}
		if blamed := slices.DeleteFunc(found, reported.isConsequence); len(blamed) > 0 {
			blaming++
			t.Errorf("%s: a correct value is blamed: %s %s: %.160q", label, blamed[0].Code, blamed[0].Field, blamed[0].Message)
		}
	}
	t.Logf("%d slips matter: %d are reported at their line, %d blame a correct value, and %d have a consequence at another",
		mattered, atLine, blaming, followed)
	if mattered == 0 || 100*atLine < 95*mattered {
		t.Error("at least 95 % must be reported at their line")
	}
}
