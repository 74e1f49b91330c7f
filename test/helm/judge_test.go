package helm_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var (
	changes   = flag.Uint64("changes", 36, "how many seeded changes Helm applies")
	firstSeed = flag.Uint64("seed", 0, "the seed of the first change")
)

// edits has the values of the install and those that the upgrade adds. Only Helm says what they do.
var edits = [][2]string{
	{"", "replicas=2"}, {"", "replicas=many"}, {"", "tier=front"}, {"", "memory=4GB"}, {"", "memory=1Gi"}, {"", "greeting=7"},
	{"", "greeting=null"}, {"", "service.port=70000"}, {"", "service.port=8080"}, {"", "service.headless=true"},
	{"", "uploads.enabled=false"}, {"uploads.keep=true", "uploads.enabled=false"}, {"", "uploads.enabled=false,uploads.keep=true"},
	{"", "uploads.name=files"}, {"", "uploads.size=1Gi"}, {"", "uploads.class=fast"}, {"uploads.enabled=false", "uploads.enabled=true"},
	{"", "database.enabled=false"}, {"", "database.size=5Gi"}, {"", "database.service=db"}, {"", "settings.enabled=false"},
	{"settings.immutable=true", "greeting=welcome"}, {"", "settings.immutable=true"}, {"migration.enabled=true", "migration.tag=v2"},
	{"migration.enabled=true", "migration.enabled=false"}, {"", "refuseUpgrade=true"}, {"uploads.hook=true", "replicas=3"},
	{"", "uploads.hook=true"},
}

// TestHelmAgrees upgrades releases with the helm on the PATH, on the cluster in JUDGE_KUBECONFIG. Helm must fail exactly where the
// command predicts it, and delete exactly the predicted objects. The commands in the advice must work.
func TestHelmAgrees(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("JUDGE_KUBECONFIG is not set")
	}
	command := program.Command(t)
	for seed := *firstSeed; seed < *firstSeed+*changes; seed++ {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			s := newShell(t, command)
			s.env = append(s.env, "KUBECONFIG="+kubeconfig, fmt.Sprintf("HELM_NAMESPACE=helm-%d-%d", os.Getpid(), seed))
			defer s.run(t, `kubectl delete namespace --wait=false "$HELM_NAMESPACE"`)
			judge(t, s, seed)
		})
	}
}

// prepare installs a release, and returns the arguments of its upgrade and those that name the base.
func prepare(t *testing.T, s shell, seed uint64) (upgrade, base string) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	chosen := [][2]string{edits[seed%uint64(len(edits))]}
	if seed >= uint64(len(edits)) {
		chosen = append(chosen, edits[random.IntN(len(edits))])
	}
	before := []string{"replicas=1"}
	var after []string
	for _, edit := range chosen {
		before = append(before, edit[0])
		after = append(after, edit[1])
	}
	s.write(t, "values.yaml", valuesFile(t, before))
	s.succeed(t, "commit && helm install shop ./shop --create-namespace -f values.yaml && helm get values shop > running.txt")
	upgrade = "shop ./shop -f values.yaml"
	base = "--base-values running.txt"
	switch random.IntN(4) {
	case 0:
		upgrade += " --set " + strings.Join(after, ",")
	case 1:
		s.write(t, "more.yaml", valuesFile(t, after))
		upgrade += " -f more.yaml"
	case 2:
		upgrade = "shop ./shop --reuse-values --set " + strings.Join(after, " --set ")
	default:
		s.write(t, "values.yaml", valuesFile(t, slices.Concat(before, after)))
		base = "--base HEAD"
	}
	t.Logf("%q, with %s %s", chosen, upgrade, base)
	return upgrade, base
}

func valuesFile(t *testing.T, assignments []string) []byte {
	t.Helper()
	tree := map[string]any{}
	for _, assignment := range assignments {
		must(t, strvals.ParseInto(assignment, tree))
	}
	text, err := yaml.Marshal(tree)
	must(t, err)
	return text
}

type prediction struct {
	Hazards  []struct{ Severity, Code, Message, Remedy string }
	Releases []struct {
		Objects []struct{ Change, Kind, Name string }
	}
}

var advisedCommand = regexp.MustCompile(`: (kubectl [^;]*)`)

// advisedCommands returns the commands in the fixes of the hazards. It fails the test if it cannot read one of them.
func (p prediction) advisedCommands(t *testing.T) []string {
	t.Helper()

	var commands []string
	for _, h := range p.Hazards {
		matches := advisedCommand.FindAllStringSubmatch(h.Remedy, -1)
		if len(matches) != strings.Count(h.Remedy, "kubectl ") {
			t.Fatalf("the pattern %s misses a command in the advice: %s", advisedCommand, h.Remedy)
		}
		for _, match := range matches {
			commands = append(commands, match[1])
		}
	}
	return commands
}

func judge(t *testing.T, s shell, seed uint64) {
	t.Helper()
	upgrade, base := prepare(t, s, seed)
	findings, code := s.run(t, "portcullis helm validate "+upgrade+" "+base+" --report diff-json=diff.json")
	var predicted prediction
	must(t, json.Unmarshal([]byte(s.succeed(t, "cat diff.json")), &predicted))
	var failures, losses int
	for _, h := range predicted.Hazards {
		if h.Severity == "error" && h.Code == "DataLoss" {
			losses++
		} else if h.Severity == "error" {
			failures++
		}
	}

	answer, failed, deleted := upgradeWithHelm(t, s, upgrade)
	lost := slices.ContainsFunc(deleted, isClaim)
	t.Logf("Helm failed: %t, deleted: %q", failed, deleted)
	wantCode := 0
	if failed || lost {
		wantCode = 1
	}
	if failed != (failures > 0) || code != wantCode || !failed && lost != (losses > 0) {
		t.Fatalf("exit code %d\n%s\nHelm:\n%s", code, findings, answer)
	}
	if removed := predicted.removed(); !failed && !slices.Equal(removed, deleted) {
		t.Errorf("predicted the deletion of %q\n%s", removed, findings)
	}
	if advice := predicted.advisedCommands(t); len(advice) > 0 && failures+losses == 1 {
		s.succeed(t, "helm rollback shop 1")
		for _, command := range advice {
			s.succeed(t, command)
		}
		answer, failed, deleted = upgradeWithHelm(t, s, upgrade)
		t.Log("followed the advice")
		if failed || slices.ContainsFunc(deleted, isClaim) {
			t.Errorf("after the advice, Helm deleted %q\n%s\n%s", deleted, findings, answer)
		}
	}
}

func isClaim(name string) bool { return strings.HasPrefix(name, "PersistentVolumeClaim/") }

var deletedClaim = regexp.MustCompile(`PersistentVolumeClaim \S+/(\S+) is deleted`)

// removed includes a claim that is deleted and created again, which only its finding shows.
func (p prediction) removed() []string {
	var names []string
	for _, release := range p.Releases {
		for _, o := range release.Objects {
			if o.Change == "removed" {
				names = append(names, o.Kind+"/"+o.Name)
			}
		}
	}
	for _, h := range p.Hazards {
		if found := deletedClaim.FindStringSubmatch(h.Message); found != nil {
			names = append(names, "PersistentVolumeClaim/"+found[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func upgradeWithHelm(t *testing.T, s shell, arguments string) (answer string, failed bool, deleted []string) {
	t.Helper()
	const list = `kubectl -n "$HELM_NAMESPACE" get deployments,statefulsets,jobs,services,configmaps,persistentvolumeclaims ` +
		`-o jsonpath='{range .items[*]}{.kind}/{.metadata.name} {.metadata.uid}{.metadata.deletionTimestamp}{"\n"}{end}'`
	before := s.succeed(t, list)
	answer, code := s.run(t, "helm upgrade --timeout 1m "+arguments)
	after := s.succeed(t, list)
	for line := range strings.Lines(before) {
		if !strings.Contains(after, line) {
			deleted = append(deleted, strings.Fields(line)[0])
		}
	}
	slices.Sort(deleted)
	return answer, code != 0, deleted
}
