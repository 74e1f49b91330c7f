//go:build e2e

package judge_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

// suite is the scenarios of one controller. README.md lists its settings.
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
	}
	binary, counts := program.Command(t), &tally{}
	each(scenarios, number(t, "JUDGE_PARALLEL", 8), func(scenario judge.Scenario) {
		o := &observation{Scenario: scenario, folder: filepath.Join(outcomes, scenario.Name), binary: binary, bench: bench, counts: counts}
		switch err := o.observe(t); {
		case errors.Is(err, judge.ErrOtherSources):
			counts.add(o.Name, otherSources)
		case err != nil:
			t.Errorf("%s: %v", o.folder, err)
			counts.add(o.Name, noOutcome)
		case len(o.Outcome.Old.Failures) > 0:
			t.Logf("undecided: %s: the old revision: %.300q", o.folder, o.Outcome.Old.TimeOuts())
			counts.add(o.Name, changes, undecided)
		default:
			o.validate(t)
			o.compareVerdict(t)
			o.followRemedies(t)
			o.compareObjects(t)
		}
	})
	counts.conclude(t)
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

var (
	errNoOutcome    = errors.New("no outcome is kept")
	errNotInstalled = errors.New("the old revision does not install")
)

// observe runs the scenario, unless its outcome is kept.
func (o *observation) observe(t *testing.T) (err error) {
	t.Helper()
	if o.Outcome, err = judge.KeptOutcome(o.Scenario, o.folder); err != nil {
		return err
	}
	if due := o.Outcome == nil || len(o.Outcome.Old.Failures) > 0; due && o.bench != nil {
		ctx, cancel := context.WithTimeout(t.Context(), trialLimit)
		defer cancel()
		start := time.Now()
		if o.Outcome, err = o.bench.Observe(ctx, o.Scenario, judge.ChildrenFirst); err != nil {
			return err
		}
		if err := cmp.Or(o.Write(o.folder), o.Keep(o.folder)); err != nil {
			return err
		}
		t.Logf("%s took %.0f s: lost %v, unmounted %v, failures %.200q", o.Name, time.Since(start).Seconds(), o.Lost, o.Unmounted, o.Outcome.New.Failures)
	}
	if o.Outcome == nil {
		return errNoOutcome
	}
	if old := o.Outcome.Old; len(old.Failures) > 0 && len(old.TimeOuts()) == 0 {
		return fmt.Errorf("%w: %q", errNotInstalled, old.Failures)
	}
	return nil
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
