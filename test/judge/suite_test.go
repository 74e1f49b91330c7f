//go:build e2e

package judge_test

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

func TestFlux(t *testing.T) {
	suite{"flux", judge.Flux{}, seeded.WrittenFlux(), seeded.Flux, 200}.run(t)
}

func TestArgoCD(t *testing.T) {
	if kubeconfig := os.Getenv("JUDGE_KUBECONFIG"); kubeconfig != "" {
		if os.Getenv("ARGOCD") == "" {
			t.Skip("ARGOCD names that program (bash scripts/judge.sh argocd)")
		}
		stop, err := argocd.Installation{Program: os.Getenv("ARGOCD"), Definitions: os.Getenv("ARGOCD_CRDS"), Kubeconfig: kubeconfig, Folder: t.ArtifactDir()}.Start(t.Context())
		must(t, err)
		defer stop()
	}
	suite{"argocd", judge.ArgoCD{}, seeded.WrittenArgoCD(), seeded.ArgoCD, 100}.run(t)
}

// suite is the scenarios of one controller. docs/project/judge.md lists its settings.
type suite struct {
	name       string
	controller judge.Controller
	written    []judge.Scenario
	seeded     func(seed int) judge.Scenario
	seeds      int
}

func (s suite) run(t *testing.T) {
	t.Helper()
	kubeconfig, outcomes := os.Getenv("JUDGE_KUBECONFIG"), os.Getenv("JUDGE_OUTCOMES")
	if kubeconfig == "" && outcomes == "" {
		t.Skip("needs a cluster or kept outcomes (bash scripts/judge.sh)")
	}
	outcomes = filepath.Join(cmp.Or(outcomes, t.TempDir()), s.name)
	scenarios := s.scenarios(t)
	var bench *judge.Bench
	if kubeconfig != "" {
		log.SetLogger(logr.Discard())
		var err error
		bench, err = judge.NewBench(t.Context(), s.controller, kubeconfig, t.TempDir())
		must(t, err)
		defer bench.Close()
		t.Run("observe", func(t *testing.T) { observe(t, bench, scenarios, outcomes) })
	}
	binary := program.Command(t)
	var observed []*observation
	counts := &tally{}
	for _, scenario := range scenarios {
		folder := filepath.Join(outcomes, scenario.Name)
		outcome, err := judge.KeptOutcome(scenario, folder)
		must(t, err)
		switch {
		case outcome != nil && len(outcome.Old.Failures) == 0:
			observed = append(observed, &observation{Scenario: scenario, Outcome: outcome, folder: folder, binary: binary, bench: bench, counts: counts})
		case outcome != nil && len(outcome.Old.TimeOuts()) > 0:
			t.Logf("undecided: %s: the old revision: %.300q", folder, outcome.Old.TimeOuts())
			counts.add(scenario.Name, changes, undecided)
		default:
			counts.add(scenario.Name, noOutcome)
		}
	}
	t.Run("verdicts", func(t *testing.T) { each(observed, 2, func(o *observation) { o.validate(t) }) })
	t.Run("orders", func(t *testing.T) { each(observed, parallel(t), func(o *observation) { o.compareVerdict(t) }) })
	t.Run("remedies", func(t *testing.T) { each(observed, parallel(t), func(o *observation) { o.followRemedies(t) }) })
	t.Run("objects", func(t *testing.T) { each(observed, 2, func(o *observation) { o.compareObjects(t) }) })
	counts.conclude(t)
}

func parallel(t *testing.T) int {
	t.Helper()
	return number(t, "JUDGE_PARALLEL", 12)
}

func (s suite) scenarios(t *testing.T) []judge.Scenario {
	t.Helper()
	all := s.written
	for _, folder := range filepath.SplitList(cmp.Or(os.Getenv("JUDGE_CASES"), "../cases")) {
		cases, err := judge.ReadCases(filepath.Join(folder, s.name))
		must(t, err)
		for _, c := range cases {
			if !slices.ContainsFunc(all, func(other judge.Scenario) bool { return other.Name == c.Name }) {
				all = append(all, c)
			}
		}
	}
	for seed := range number(t, "JUDGE_SEEDS", s.seeds) {
		all = append(all, s.seeded(number(t, "JUDGE_FIRST_SEED", 0)+seed))
	}
	only, err := regexp.Compile(os.Getenv("JUDGE_ONLY"))
	must(t, err)
	all = slices.DeleteFunc(all, func(scenario judge.Scenario) bool { return !only.MatchString(scenario.Name) })
	if len(all) == 0 {
		t.Fatal("no scenario is selected")
	}
	return all
}

const trialLimit = 10 * time.Minute

// observe runs the scenarios that have no outcome yet.
func observe(t *testing.T, bench *judge.Bench, scenarios []judge.Scenario, outcomes string) {
	t.Helper()
	each(scenarios, parallel(t), func(scenario judge.Scenario) {
		folder := filepath.Join(outcomes, scenario.Name)
		if kept, err := judge.KeptOutcome(scenario, folder); err == nil && kept != nil && len(kept.Old.Failures) == 0 {
			return
		}
		ctx, cancel := context.WithTimeout(t.Context(), trialLimit)
		defer cancel()
		start := time.Now()
		outcome, err := bench.Observe(ctx, scenario, judge.ChildrenFirst)
		if err == nil {
			err = cmp.Or(scenario.Write(folder), outcome.Keep(folder))
		}
		switch {
		case err != nil:
			t.Errorf("%s: %v", scenario.Name, err)
		case len(outcome.Old.Failures) > 0 && len(outcome.Old.TimeOuts()) == 0:
			t.Errorf("%s: the old revision does not install: %q", scenario.Name, outcome.Old.Failures)
		default:
			t.Logf("%s took %.0f s: lost %v, unmounted %v, failures %.200q", scenario.Name, time.Since(start).Seconds(), outcome.Lost, outcome.Unmounted, outcome.New.Failures)
		}
	})
}

// each calls a function for all items, for some at a time.
func each[T any](items []T, parallel int, do func(T)) {
	var group sync.WaitGroup
	slots := make(chan struct{}, parallel)
	for _, item := range items {
		slots <- struct{}{}
		group.Go(func() {
			defer func() { <-slots }()
			do(item)
		})
	}
	group.Wait()
}

func number(t *testing.T, setting string, otherwise int) int {
	t.Helper()
	n, err := strconv.Atoi(cmp.Or(os.Getenv(setting), strconv.Itoa(otherwise)))
	must(t, err)
	return n
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
