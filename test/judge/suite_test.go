//go:build e2e

package judge_test

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// Real Flux must do with each change what "portcullis validate --base" and "portcullis build" predict.
// README.md describes the method and the JUDGE_ variables. To add a scenario, put a case into test/cases/flux.
func TestFlux(t *testing.T) {
	suite{
		name:         "flux",
		controller:   judge.Flux{},
		written:      seeded.WrittenFlux(),
		generate:     seeded.Flux,
		defaultSeeds: 200,
	}.run(t)
}

// The same must hold for real Argo CD, whose cases are in test/cases/argocd.
func TestArgoCD(t *testing.T) {
	if kubeconfig := os.Getenv("JUDGE_KUBECONFIG"); kubeconfig != "" {
		if os.Getenv("ARGOCD") == "" {
			t.Skip("set ARGOCD to the program of Argo CD (bash scripts/judge.sh argocd)")
		}

		installation := argocd.Installation{
			Program:     os.Getenv("ARGOCD"),
			Definitions: os.Getenv("ARGOCD_CRDS"),
			Kubeconfig:  kubeconfig,
			Folder:      t.ArtifactDir(),
		}
		stop, err := installation.Start(t.Context())
		must(t, err)
		defer stop()
	}

	suite{
		name:         "argocd",
		controller:   judge.ArgoCD{},
		written:      seeded.WrittenArgoCD(),
		generate:     seeded.ArgoCD,
		defaultSeeds: 100,
	}.run(t)
}

// suite is a controller with its scenarios.
type suite struct {
	name         string // The subfolder of its cases and of its stored outcomes.
	controller   judge.Controller
	written      []judge.Scenario
	generate     func(seed int) judge.Scenario
	defaultSeeds int
}

// run checks every selected scenario, on a cluster or against stored outcomes, and logs a summary.
func (s suite) run(t *testing.T) {
	t.Helper()

	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	outcomesDir := os.Getenv("JUDGE_OUTCOMES")
	if kubeconfig == "" && outcomesDir == "" {
		t.Skip("needs a cluster or kept outcomes (bash scripts/judge.sh)")
	}
	outcomesDir = cmp.Or(outcomesDir, t.TempDir())
	scenarios := s.selectScenarios(t)

	var bench *judge.Bench
	if kubeconfig != "" {
		log.SetLogger(logr.Discard())

		var err error
		bench, err = judge.NewBench(t.Context(), s.controller, kubeconfig, t.TempDir())
		must(t, err)
		defer bench.Close()
	}

	binary := program.Command(t)
	counts := &tally{}
	forEachInParallel(scenarios, intFromEnv(t, "JUDGE_PARALLEL", 8), func(scenario judge.Scenario) {
		checkScenario(t, &observation{
			scenario: scenario,
			folder:   filepath.Join(outcomesDir, s.name, scenario.Name),
			binary:   binary,
			bench:    bench,
			counts:   counts,
		})
	})

	t.Log(counts.table())
	counts.expectWithinLimits(t)
}

// checkScenario compares the command's findings, advice and objects with what the controller did.
func checkScenario(t *testing.T, o *observation) {
	t.Helper()

	err := o.loadOrObserve(t)
	switch {
	case errors.Is(err, judge.ErrOtherSources):
		o.count(otherSources)
	case err != nil:
		t.Errorf("%s: observing the controller: %v", o.folder, err)
		o.count(noOutcome)
	case len(o.outcome.Old.Failures) > 0:
		t.Logf("undecided: %s: the old revision: %.300q", o.folder, o.outcome.Old.TimeOuts())
		o.count(changes, undecided)
	default:
		o.predict(t)
		o.expectFindingsToMatch(t)
		o.expectRemediesToWork(t)
		o.expectBuildToMatch(t, "old", o.scenario.Old, o.outcome.Old)
		o.expectBuildToMatch(t, "new", o.scenario.New, o.outcome.New)
	}
}

// selectScenarios returns the written scenarios, the cases and the generated scenarios that match JUDGE_ONLY.
func (s suite) selectScenarios(t *testing.T) []judge.Scenario {
	t.Helper()

	all := s.written
	for _, folder := range filepath.SplitList(cmp.Or(os.Getenv("JUDGE_CASES"), "../cases")) {
		cases, err := judge.ReadCases(filepath.Join(folder, s.name))
		must(t, err)

		for _, scenario := range cases {
			hasSameName := func(other judge.Scenario) bool { return other.Name == scenario.Name }
			if !slices.ContainsFunc(all, hasSameName) {
				all = append(all, scenario)
			}
		}
	}

	firstSeed := intFromEnv(t, "JUDGE_FIRST_SEED", 0)
	for offset := range intFromEnv(t, "JUDGE_SEEDS", s.defaultSeeds) {
		all = append(all, s.generate(firstSeed+offset))
	}

	only, err := regexp.Compile(os.Getenv("JUDGE_ONLY"))
	must(t, err)
	selected := slices.DeleteFunc(all, func(scenario judge.Scenario) bool { return !only.MatchString(scenario.Name) })
	if len(selected) == 0 {
		t.Fatalf("no scenario matches JUDGE_ONLY=%q", only)
	}
	return selected
}

// forEachInParallel calls do for every item, with at most limit calls at once.
func forEachInParallel[T any](items []T, limit int, do func(T)) {
	var group sync.WaitGroup
	slots := make(chan struct{}, limit)
	for _, item := range items {
		slots <- struct{}{}
		group.Go(func() {
			defer func() { <-slots }()
			do(item)
		})
	}
	group.Wait()
}

// intFromEnv returns the number in an environment variable, or the fallback if it is not set.
func intFromEnv(t *testing.T, variable string, fallback int) int {
	t.Helper()
	n, err := strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(fallback)))
	must(t, err)
	return n
}

// must stops the test on an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
