package helm_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/yaml"
)

var (
	changes   = flag.Uint64("changes", 36, "how many seeded changes Helm applies")
	firstSeed = flag.Uint64("seed", 0, "the seed of the first change")
)

// valuesEdit is a change to the values of testdata/shop, in the syntax of --set.
type valuesEdit struct {
	install string // Set from the install on.
	upgrade string // Added by the upgrade.
}

// edits have no expected results, because Helm is the reference. Seed N applies edit N, and later seeds combine two.
var edits = []valuesEdit{
	{upgrade: "replicas=2"},
	{upgrade: "replicas=many"},
	{upgrade: "tier=front"},
	{upgrade: "memory=4GB"},
	{upgrade: "memory=1Gi"},
	{upgrade: "greeting=7"},
	{upgrade: "greeting=null"},
	{upgrade: "service.port=70000"},
	{upgrade: "service.port=8080"},
	{upgrade: "service.headless=true"},
	{upgrade: "uploads.enabled=false"},
	{install: "uploads.keep=true", upgrade: "uploads.enabled=false"},
	{upgrade: "uploads.enabled=false,uploads.keep=true"},
	{upgrade: "uploads.name=files"},
	{upgrade: "uploads.size=1Gi"},
	{upgrade: "uploads.class=fast"},
	{install: "uploads.enabled=false", upgrade: "uploads.enabled=true"},
	{upgrade: "database.enabled=false"},
	{upgrade: "database.size=5Gi"},
	{upgrade: "database.service=db"},
	{upgrade: "settings.enabled=false"},
	{install: "settings.immutable=true", upgrade: "greeting=welcome"},
	{upgrade: "settings.immutable=true"},
	{install: "migration.enabled=true", upgrade: "migration.tag=v2"},
	{install: "migration.enabled=true", upgrade: "migration.enabled=false"},
	{upgrade: "refuseUpgrade=true"},
	{install: "uploads.hook=true", upgrade: "replicas=3"},
	{upgrade: "uploads.hook=true"},
}

// Helm must fail exactly where the command predicts it, and delete exactly the predicted objects. The advised
// commands must work. The test uses the helm on the PATH and the cluster in JUDGE_KUBECONFIG.
func TestHelmAgreesWithThePredictedUpgrade(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("JUDGE_KUBECONFIG is not set")
	}

	for seed := *firstSeed; seed < *firstSeed+*changes; seed++ {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			sh := newShell(t)
			sh.setenv("KUBECONFIG", kubeconfig)
			sh.setenv("HELM_NAMESPACE", fmt.Sprintf("helm-%d-%d", os.Getpid(), seed))
			defer sh.run(t, `kubectl delete namespace --wait=false "$HELM_NAMESPACE"`)
			upgradeArgs, baseArgs := installAndEdit(t, sh, seed)

			predicted := predictUpgrade(t, sh, upgradeArgs+" "+baseArgs)
			actual := upgradeWithHelm(t, sh, upgradeArgs)

			expectAgreement(t, predicted, actual)

			// The advice on one error cannot be expected to correct a second error.
			advice := predicted.advisedCommands(t)
			if len(advice) > 0 && predicted.failures+predicted.losses == 1 {
				expectAdviceToWork(t, sh, advice, upgradeArgs)
			}
		})
	}
}

// expectAgreement compares a prediction with what Helm did.
func expectAgreement(t *testing.T, predicted prediction, actual helmResult) {
	t.Helper()

	wantExit := 0
	if actual.failed || actual.deletedAClaim() {
		wantExit = 1
	}
	if predicted.exitCode != wantExit {
		t.Fatalf("exit code = %d, want %d", predicted.exitCode, wantExit)
	}
	if got := predicted.failures > 0; got != actual.failed {
		t.Fatalf("failure predicted = %t, but Helm failed = %t", got, actual.failed)
	}
	if actual.failed {
		return // Helm may have stopped before its deletions.
	}

	if got := predicted.losses > 0; got != actual.deletedAClaim() {
		t.Fatalf("data loss predicted = %t, but Helm deleted %q", got, actual.deleted)
	}
	if got := predicted.deletions(); !slices.Equal(got, actual.deleted) {
		t.Errorf("predicted deletions = %q, but Helm deleted %q", got, actual.deleted)
	}
}

// expectAdviceToWork rolls the release back, runs the advised commands, and upgrades again.
func expectAdviceToWork(t *testing.T, sh shell, advice []string, upgradeArgs string) {
	t.Helper()

	sh.mustRun(t, "helm rollback shop 1")
	for _, command := range advice {
		sh.mustRun(t, command)
	}

	actual := upgradeWithHelm(t, sh, upgradeArgs)
	t.Log("followed the advice")

	if actual.failed {
		t.Errorf("Helm failed after the advice %q, want it to succeed", advice)
	}
	if actual.deletedAClaim() {
		t.Errorf("Helm deleted %q after the advice %q, want every claim kept", actual.deleted, advice)
	}
}

// installAndEdit installs a release. It returns the arguments of the seed's upgrade, and the flags that name the base.
func installAndEdit(t *testing.T, sh shell, seed uint64) (upgradeArgs, baseArgs string) {
	t.Helper()

	random := rand.New(rand.NewPCG(seed, 0))
	chosen := []valuesEdit{edits[seed%uint64(len(edits))]}
	if seed >= uint64(len(edits)) {
		chosen = append(chosen, edits[random.IntN(len(edits))])
	}
	t.Logf("edits: %+v", chosen)

	installed := []string{"replicas=1"}
	var added []string
	for _, edit := range chosen {
		installed = append(installed, edit.install)
		added = append(added, edit.upgrade)
	}

	sh.write(t, "values.yaml", valuesFile(t, installed))
	sh.mustRun(t, "git_commit")
	sh.mustRun(t, "helm install shop ./shop --create-namespace -f values.yaml")
	sh.mustRun(t, "helm get values shop > running.txt")

	// Choose one of four ways to pass the new values.
	const runningValues = "--base-values running.txt"
	switch random.IntN(4) {
	case 0:
		return "shop ./shop -f values.yaml --set " + strings.Join(added, ","), runningValues
	case 1:
		sh.write(t, "more.yaml", valuesFile(t, added))
		return "shop ./shop -f values.yaml -f more.yaml", runningValues
	case 2:
		return "shop ./shop --reuse-values --set " + strings.Join(added, " --set "), runningValues
	default:
		sh.write(t, "values.yaml", valuesFile(t, slices.Concat(installed, added)))
		return "shop ./shop -f values.yaml", "--base HEAD"
	}
}

// valuesFile converts assignments in the syntax of --set to YAML.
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
