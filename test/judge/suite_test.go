//go:build e2e

package judge_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

func TestFlux(t *testing.T) { suite{"flux", judge.Flux{}, seeded.Flux, 200}.run(t) }

func TestArgoCD(t *testing.T) {
	if kubeconfig := os.Getenv("JUDGE_KUBECONFIG"); kubeconfig != "" {
		if os.Getenv("ARGOCD") == "" {
			t.Skip("ARGOCD names that program (bash scripts/judge.sh argocd)")
		}
		stop, err := argocd.Installation{Program: os.Getenv("ARGOCD"), Definitions: os.Getenv("ARGOCD_CRDS"), Kubeconfig: kubeconfig, Folder: t.ArtifactDir()}.Start(t.Context())
		must(t, err)
		defer stop()
	}
	suite{"argocd", judge.ArgoCD{}, seeded.ArgoCD, 100}.run(t)
}

// suite is the scenarios of one controller. docs/project/judge.md lists its settings.
type suite struct {
	name       string
	controller judge.Controller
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
		config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
		must(t, err)
		bench, err = judge.NewBench(t.Context(), s.controller, config, t.TempDir())
		must(t, err)
		defer bench.Close()
		t.Run("observe", func(t *testing.T) { observe(t, bench, scenarios, outcomes) })
	}
	binary := program.Command(t)
	var observed []observation
	for _, scenario := range scenarios {
		folder := filepath.Join(outcomes, scenario.Name)
		outcome, err := judge.KeptOutcome(scenario, folder)
		must(t, err)
		if outcome != nil && len(outcome.Old.Failures) == 0 {
			observed = append(observed, observation{scenario, outcome, folder, binary})
		}
	}
	if len(observed) < len(scenarios) {
		t.Errorf("%d of %d scenarios have no outcome", len(scenarios)-len(observed), len(scenarios))
	}
	t.Run("verdicts", func(t *testing.T) { compareVerdicts(t, bench, observed) })
	t.Run("objects", func(t *testing.T) { compareObjects(t, observed) })
}

func (s suite) scenarios(t *testing.T) []judge.Scenario {
	t.Helper()
	var all []judge.Scenario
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
		all = append(all, s.seeded(seed))
	}
	only, err := regexp.Compile(os.Getenv("JUDGE_ONLY"))
	must(t, err)
	all = slices.DeleteFunc(all, func(scenario judge.Scenario) bool { return !only.MatchString(scenario.Name) })
	if len(all) == 0 {
		t.Fatal("no scenario is selected")
	}
	return all
}

// observe runs the scenarios that have no outcome yet.
func observe(t *testing.T, bench *judge.Bench, scenarios []judge.Scenario, outcomes string) {
	t.Helper()
	each(scenarios, number(t, "JUDGE_PARALLEL", 12), func(scenario judge.Scenario) {
		folder := filepath.Join(outcomes, scenario.Name)
		if kept, err := judge.KeptOutcome(scenario, folder); err == nil && kept != nil && len(kept.Old.Failures) == 0 {
			return
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		start := time.Now()
		outcome, err := bench.Observe(ctx, scenario, judge.ChildrenFirst)
		if err == nil {
			err = cmp.Or(scenario.Write(folder), outcome.Keep(folder))
		}
		switch {
		case err != nil:
			t.Errorf("%s: %v", scenario.Name, err)
		case len(outcome.Old.Failures) > 0:
			t.Errorf("%s: the old revision does not install: %q", scenario.Name, outcome.Old.Failures)
		default:
			t.Logf("%s took %.0f s: lost %v, failures %.200q", scenario.Name, time.Since(start).Seconds(), outcome.Lost, outcome.New.Failures)
		}
	})
}

type observation struct {
	judge.Scenario
	*judge.Outcome
	folder, binary string
}

func (o observation) command(t *testing.T) (judge.Command, error) {
	t.Helper()
	return judge.NewCommand(o.binary, o.Scenario, filepath.Join(t.TempDir(), "case"))
}

func (o observation) describe(findings []judge.Finding) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n  change: %s\n  lost: %v\n  failures: %.300q", o.folder, o.Why, o.Lost, o.Outcome.New.Failures)
	for _, f := range findings {
		fmt.Fprintf(&text, "\n  we say: %s", f)
	}
	return text.String()
}

// compareVerdicts tries the other order before it calls an error false, if it has a bench.
func compareVerdicts(t *testing.T, bench *judge.Bench, observed []observation) {
	t.Helper()
	var counts tally
	each(observed, 2, func(o observation) {
		command, err := o.command(t)
		var findings []judge.Finding
		if err == nil {
			findings, err = command.Validate(t.Context())
		}
		if err != nil {
			t.Errorf("%s: %v", o.folder, err)
			return
		}
		v := judge.Judge(findings, o.Outcome)
		if len(v.FalseErrors) > 0 && o.ParentsFirst == nil && bench != nil {
			o.ParentsFirst, err = bench.Observe(t.Context(), o.Scenario, judge.ParentsFirst)
			if err := cmp.Or(err, o.Keep(o.folder)); err != nil {
				t.Errorf("%s: %v", o.folder, err)
			}
			v = judge.Judge(findings, o.Outcome)
		}
		if len(v.FalseErrors) > 0 {
			t.Errorf("false error: %s", o.describe(v.FalseErrors))
		}
		if len(v.SilentLosses) > 0 {
			t.Errorf("silent loss of %v: %s", v.SilentLosses, o.describe(findings))
		}
		switch {
		case v.Failed && !v.Reported:
			t.Logf("missed failure: %s", o.describe(findings))
		case v.Failed && !v.Blocked:
			t.Logf("failure with only a warning: %s", o.describe(findings))
		}
		if len(v.Undecided) > 0 {
			t.Logf("a failure put off the predicted loss: %s", o.describe(v.Undecided))
		}
		harmless := !v.Failed && len(o.Lost) == 0
		counts.add(map[string]bool{
			"false errors": len(v.FalseErrors) > 0, "losses": len(o.Lost) > 0, "silent losses": len(v.SilentLosses) > 0,
			"failures": v.Failed, "failures reported": v.Reported, "failures reported as errors": v.Blocked,
			"losses put off": len(v.Undecided) > 0, "run in both orders": o.ParentsFirst != nil, "harmless": harmless, "harmless with findings": harmless && len(findings) > 0,
		})
	})
	t.Logf("%d scenarios: %v", len(observed), counts.of)
	if reported, failures := counts.of["failures reported"], counts.of["failures"]; reported*100 < failures*95 {
		t.Errorf("%d of %d failures are reported, which is under 95 %%", reported, failures)
	}
}

func compareObjects(t *testing.T, observed []observation) {
	t.Helper()
	var counts tally
	each(observed, 2, func(o observation) {
		command, err := o.command(t)
		if err != nil {
			t.Errorf("%s: %v", o.folder, err)
			return
		}
		for revision, state := range map[string]judge.State{"old": o.Outcome.Old, "new": o.Outcome.New} {
			if len(state.Applied) == 0 || o.DependsOnHistory() {
				continue
			}
			built, err := command.Build(t.Context(), revision)
			if err != nil {
				t.Errorf("%s/%s: %v", o.folder, revision, err)
				continue
			}
			built = slices.DeleteFunc(built, func(object map[string]any) bool {
				return judge.AppliedByHand(object, state, map[string]flux.Files{"old": o.Scenario.Old, "new": o.Scenario.New}[revision])
			})
			differences := judge.Differences(built, state.Applied)
			if len(differences) > 0 {
				t.Errorf("other objects: %s/%s\n  %s", o.folder, revision, strings.Join(differences, "\n  "))
			}
			counts.add(map[string]bool{"revisions": true, "equal": len(differences) == 0})
		}
	})
	t.Logf("%v", counts.of)
}

// tally counts the scenarios for which something holds.
type tally struct {
	lock sync.Mutex
	of   map[string]int
}

func (c *tally) add(facts map[string]bool) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.of == nil {
		c.of = map[string]int{}
	}
	for name, holds := range facts {
		c.of[name] += map[bool]int{true: 1}[holds]
	}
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
