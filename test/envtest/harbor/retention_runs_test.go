package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// soon is a schedule that runs in two hours, so that its forecast is also that of a run now.
func soon() string { return time.Now().UTC().Add(2 * time.Hour).Format("0 4 15 2 1 *") }

// randomImages returns builds, of which many share a second and most were never pulled, indexes of them and signatures, the oldest first.
func randomImages(random *rand.Rand) []image {
	var images []image
	// Ages stay within the first half of a day, and so hours away from a whole number of days.
	age := 9*24*time.Hour + 12*time.Hour
	for serial := range 18 + random.IntN(10) {
		age -= oneOf(random, 0, 0, time.Second, time.Minute, time.Minute)
		if random.IntN(4) == 0 && age > 24*time.Hour {
			age -= 24 * time.Hour
		}
		i := image{repository: oneOf(random, "web", "web", "web", "web", "team/api"), pushed: age, serial: serial}
		i.tags = strings.ReplaceAll(oneOf(random, "pr-#", "pr-#", "pr-#", "v#", "v#-amd64", "v#,pr-#", ""), "#", strconv.Itoa(serial))
		i.signed = oneOf(random, "", "", "", signedByTag, signedByTag, signedAsReferrer)
		if random.IntN(4) == 0 {
			i.pulled = min(age, time.Duration(24*random.IntN(3)+6)*time.Hour)
		}
		older := slices.DeleteFunc(slices.Clone(images), func(other image) bool { return other.repository != i.repository })
		if len(older) >= 2 && random.IntN(4) == 0 {
			places := random.Perm(min(len(older), 4))
			i.children = older[len(older)-1-places[0]].manifest() + "\n" + older[len(older)-1-places[1]].manifest()
		}
		images = append(images, i)
	}
	return images
}

func randomRules(random *rand.Rand) []keepRule {
	rule := func(templates ...string) keepRule {
		r := keep(oneOf(random, templates...), 1+random.IntN(9), oneOf(random, "**", "**", "v*", "pr-*", "!pr-*"), oneOf(random, "**", "**", "**", "web"))
		r.Tags[0].Extras = oneOf(random, "", `{"untagged":true}`, `{"untagged":false}`)
		return r
	}
	rules := []keepRule{rule("latestPulledN", "latestPulledN", "latestPushedK", "latestActiveK")}
	for range random.IntN(3) {
		r := rule("always", "latestPushedK", "latestPulledN", "nDaysSinceLastPush", "nDaysSinceLastPull", "lastXDays")
		if r.Template == "always" {
			r = keep("always", 0, oneOf(random, "v*", "v1*", "pr-1*"), "**")
		}
		rules = append(rules, r)
	}
	return rules
}

// listArtifacts names what Harbor lists in the project alpha.
func listArtifacts(ctx context.Context, admin *harborclient.Client) []string {
	GinkgoHelper()
	type entry struct {
		Name, Digest string
		Tags         []struct{ Name string }
	}
	repositories, err := harborclient.List[entry](ctx, admin, "/projects/alpha/repositories", nil)
	Expect(err).NotTo(HaveOccurred())
	var names []string
	for _, repository := range repositories {
		name := strings.TrimPrefix(repository.Name, "alpha/")
		artifacts, err := harborclient.List[entry](ctx, admin, "/projects/alpha/repositories/"+url.PathEscape(url.PathEscape(name))+"/artifacts", nil)
		Expect(err).NotTo(HaveOccurred())
		for _, a := range artifacts {
			var tags []string
			for _, tag := range a.Tags {
				tags = append(tags, tag.Name)
			}
			if len(tags) == 0 {
				names = append(names, name+"@"+a.Digest)
			} else {
				names = append(names, name+":"+strings.Join(tags, ","))
			}
		}
	}
	return sortedTags(names)
}

// reallyRun runs the stored policy, and returns the artifacts that are gone afterwards.
func (s *stage) reallyRun(ctx context.Context) []string {
	GinkgoHelper()
	admin := s.asAdmin()
	before := listArtifacts(ctx, admin)
	at := fmt.Sprintf("/retentions/%v/executions", s.harbor.Objects("retentions")[0]["id"])
	_, err := admin.Post(ctx, at, fakeharbor.Object{"dry_run": false}, nil)
	Expect(err).NotTo(HaveOccurred())
	pause := time.Millisecond
	if os.Getenv("HARBOR_URL") != "" {
		pause = time.Second
	}
	Eventually(func() ([]struct{ Status string }, error) {
		return harborclient.List[struct{ Status string }](ctx, admin, at, nil)
	}, 5*time.Minute, pause).Should(HaveEach(HaveField("Status", "Success")))
	return without(before, listArtifacts(ctx, admin))
}

// simulatedRun returns what a run deletes in a simulated Harbor of its own.
func simulatedRun(ctx context.Context, images []image, immutable string, rules []keepRule) []string {
	GinkgoHelper()
	s := &stage{harbor: fakeharbor.Start(GinkgoTB())}
	post := func(at string, body any) {
		_, err := s.asAdmin().Post(ctx, at, body, nil)
		Expect(err).NotTo(HaveOccurred())
	}
	post("/projects", fakeharbor.Object{"project_name": "alpha"})
	addImages(s.harbor, time.Now(), images...)
	if rule := keep("always", 0, immutable, "**"); immutable != "" {
		post("/projects/1/immutabletagrules", fakeharbor.Object{"tag_selectors": rule.Tags, "scope_selectors": rule.Scope})
	}
	post("/retentions", fakeharbor.Object{
		"algorithm": "or", "scope": fakeharbor.Object{"level": "project", "ref": 1}, "rules": rules,
		"trigger": fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
	})
	return s.reallyRun(ctx)
}

// protect adds an immutable tag rule. A pattern that begins with "!" excludes.
func (s *stage) protect(ctx context.Context, pattern string) {
	GinkgoHelper()
	s.establish(ctx, withSpec(s.samples()["ImmutableTagRule"].object, `"tagSelectors":`+asJSON(keep("always", 0, pattern, "**").Tags)))
}

func (s *stage) retentionPolicy(fields string) *v1alpha1.RetentionPolicy {
	o := &v1alpha1.RetentionPolicy{ObjectMeta: s.at("images")}
	o.Spec.SettingsSpec, o.Spec.ProjectRef.Name = settings(), "alpha"
	withSpec(o, fields)
	return o
}

var _ = Describe("On any Harbor, a run that deletes", func() {
	var s *stage
	BeforeEach(func(ctx context.Context) {
		s = open(ctx)
		s.establish(ctx, s.project().object)
	})

	seeds, err := strconv.Atoi(os.Getenv("HARBOR_SEEDS"))
	if err != nil {
		seeds = 8
	}
	for seed := range uint64(seeds) {
		It(fmt.Sprintf("deletes nothing that the forecast does not name, seed %d", seed), func(ctx context.Context) {
			random := rand.New(rand.NewPCG(seed, 3))
			images, immutable := randomImages(random), oneOf(random, "", "v1*", "!pr-*", "!{pr-*,v*}")
			earlier, rules := randomRules(random), randomRules(random)
			if random.IntN(2) == 0 {
				earlier = append(earlier[1:], rules[0])
			}
			GinkgoWriter.Printf("immutable %q\nearlier %s\nrules %s\n", immutable, asJSON(earlier), asJSON(rules))
			if s.push(ctx, images...); immutable != "" {
				s.protect(ctx, immutable)
			}
			cron := soon()
			o := s.retentionPolicy(retentionSpec(cron, earlier...))
			accept := func() {
				if s.step(ctx, o) == v1alpha1.ReasonRetentionHeld {
					patch(ctx, o, `{"spec":{"acceptRules":"`+o.Status.Held.Digest+`"}}`)
					s.ready(ctx, "RetentionPolicy", o)
				}
			}
			Expect(w.Live.Create(ctx, o)).To(Succeed())
			accept()
			patchStatus(ctx, o, `"earlierRules":null`) // The first rules have had their run.
			patch(ctx, o, `{"spec":{`+retentionSpec(cron, rules...)+`}}`)
			accept()

			f, deleted := o.Status.Forecast, s.reallyRun(ctx)
			AddReportEntry("run", fmt.Sprintf("seed %d: listed %d, named %d, at most %d, deleted %d, not named %d", seed,
				f.Total, f.WouldDelete, f.MostDeleted(), len(deleted), len(without(deleted, sortedTags(f.Artifacts)))), ReportEntryVisibilityFailureOrVerbose)
			Expect(sortedTags(f.Artifacts)).To(ContainElements(deleted))
			Expect(len(deleted)).To(BeNumerically("<=", f.MostDeleted()))
			Expect(simulatedRun(ctx, images, immutable, rules)).To(Equal(deleted), "the simulated Harbor deletes the same")
			newly := without(deleted, simulatedRun(ctx, images, immutable, earlier))
			Expect(sortedTags(f.NewlyDeletedArtifacts)).To(ContainElements(newly), "what the earlier rules kept is told")
		})
	}

	It("may take any build that was never pulled, and the limit allows for that", func(ctx context.Context) {
		var builds []image
		for n := 1; n <= 24; n++ {
			builds = append(builds, image{repository: "app", tags: fmt.Sprintf("build-%02d", n), pushed: time.Hour - time.Duration(n)*time.Second})
			if n == 3 || n == 9 || n == 15 {
				builds[n-1].pulled = time.Minute - time.Duration(n)*time.Second
			}
		}
		s.push(ctx, builds...)
		o := s.retentionPolicy(`"maxDeletions":10,` + retentionSpec(soon(), keep("latestPulledN", 10, "**", "**"), keep("always", 0, "build-{10,12,16,17}", "**")))
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(conditionOf(o, "Ready").Message).To(ContainSubstring("up to 14 of 24 artifacts, chosen among 17"))
		patch(ctx, o, `{"spec":{"maxDeletions":14}}`)
		s.ready(ctx, "RetentionPolicy", o)
		deleted := s.reallyRun(ctx)
		Expect(deleted).To(And(HaveLen(14), ContainElements("app:build-20", "app:build-22", "app:build-23", "app:build-24")))
		Expect(o.Status.Forecast.Artifacts).To(ContainElements(deleted))
	})

	It("spares the descendants of a retained index and an image whose signature is immutable", func(ctx context.Context) {
		age := time.Hour
		var images []image
		add := func(i image) string {
			age -= time.Minute
			i.repository, i.pushed = "app", age
			images = append(images, i)
			return i.manifest()
		}
		for _, version := range []string{"v1.0.0", "v1.1.0", "v1.2.0"} {
			add(image{tags: version, children: add(image{tags: version + "-amd64"}) + "\n" + add(image{tags: version + "-arm64"})})
		}
		add(image{tags: "v1.3.0", children: add(image{children: add(image{tags: "v1.3.0-amd64"})})})
		add(image{tags: "pr-1", signed: signedAsReferrer})
		add(image{tags: "pr-2", signed: signedByTag})
		add(image{tags: "pr-3"})
		s.push(ctx, images...)
		s.protect(ctx, "!{pr-*,v*}")
		o := s.retentionPolicy(`"maxDeletions":1,` + retentionSpec(soon(), keep("always", 0, "v*.*.[0-9]", "**"), keep("latestPushedK", 1, "pr-*", "**")))
		s.establish(ctx, o)
		Expect(o.Status.Forecast.Artifacts).To(Equal([]string{"app:pr-1"}))
		Expect(s.reallyRun(ctx)).To(Equal([]string{"app:pr-1"}))
	})
})

var _ = Describe("The limit of a retention policy", func() {
	var (
		s   *stage
		o   *v1alpha1.RetentionPolicy
		now time.Time
	)
	nextRun := time.Date(time.Now().Year()+2, 1, 1, 0, 0, 0, 0, time.UTC)
	push := func(ctx context.Context, tags ...string) {
		for _, tag := range tags {
			s.push(ctx, image{repository: "web", tags: tag, pushed: time.Hour - time.Duration(len(s.harbor.Objects("artifacts")))*time.Minute})
		}
	}
	begin := func(trigger string) {
		s.harbor.Add("executions", fakeharbor.Object{"policy": "1", "dry_run": false, "status": "Running", "trigger": trigger})
	}
	// wait reconciles, and moves the clock to when the operator comes back by itself.
	wait := func(ctx context.Context) {
		result, err := s.pass(ctx, "RetentionPolicy", o)
		Expect(err).NotTo(HaveOccurred())
		now = now.Add(result.RequeueAfter)
	}

	BeforeEach(func(ctx context.Context) {
		if os.Getenv("HARBOR_URL") != "" {
			Skip("it needs a clock and runs that wait")
		}
		s, now = open(ctx), nextRun.Add(-8*time.Minute)
		var clock sync.Mutex
		s.settings.Now = func() time.Time {
			clock.Lock()
			defer clock.Unlock()
			return now
		}
		s.restart()
		described := s.harbor.Inspect
		s.harbor.Inspect = func(r *http.Request) {
			if described(r); strings.HasSuffix(r.URL.Path, "/artifacts") {
				clock.Lock()
				defer clock.Unlock()
				now = now.Add(37 * time.Second)
			}
		}
		push(ctx, "b1", "b2")
		o = s.retentionPolicy(`"maxDeletions":1,` + retentionSpec(newYear, keep("latestPushedK", 1, "**", "**")))
		s.establish(ctx, s.project().object, o)
		wait(ctx)
	})

	It("removes the schedule in time although reading the project is slow", func(ctx context.Context) {
		push(ctx, "b3")
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(now).To(BeTemporally("<=", nextRun.Add(-30*time.Second)))
		Expect(o.Status.Schedule).To(BeEmpty())
	})

	It("stops the scheduled run, and no other, after a push at the last moment", func(ctx context.Context) {
		wait(ctx)
		Expect(now).To(BeTemporally("~", nextRun, 5*time.Second))
		push(ctx, "b3")
		begin("Schedule")
		begin("Manual")
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(s.harbor.Objects("executions")).To(HaveExactElements(HaveKeyWithValue("status", "Stopped"), HaveKeyWithValue("status", "Running")))
		Expect(s.drainEvents()).To(ContainSubstring("Warning RunStopped stopped run 1, which would delete 2 of 3 artifacts"))
	})

	It("stops the run at a second attempt", func(ctx context.Context) {
		wait(ctx)
		push(ctx, "b3")
		begin("Schedule")
		s.harbor.Fail(fakeharbor.Fault{Path: "/executions", Status: http.StatusBadGateway})
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonHarborUnavailable))
		s.harbor.Heal()
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(s.harbor.Objects("executions")).To(HaveExactElements(HaveKeyWithValue("status", "Stopped")))
	})

	It("leaves a run within the limit alone", func(ctx context.Context) {
		wait(ctx)
		begin("Schedule")
		s.untouched(ctx, o)
	})
})

var _ = Describe("On any Harbor that is real", func() {
	It("a large project that exceeds its limit at the last moment loses nothing", func(ctx context.Context) {
		if os.Getenv("HARBOR_URL") == "" {
			Skip("the simulated Harbor has no scheduler")
		}
		s := open(ctx)
		s.establish(ctx, s.project().object)
		s.push(ctx, image{repository: "web", tags: "seed", pushed: 24 * time.Hour})
		copies := func(from, to int) {
			const columns = "project_id, repository_id, repository_name, type, media_type, manifest_media_type, artifact_type, size, pull_time"
			runSQL(ctx, fmt.Sprintf(`insert into artifact (%s, digest, push_time) select %[1]s, 'sha256:' || lpad(n::text, 64, '0'), push_time + n * interval '1 second' `+
				`from (select * from artifact order by id limit 1) seed, generate_series(%d, %d) n`, columns, from, to))
		}
		copies(1, 2000)
		run := time.Now().UTC().Add(3 * time.Minute).Truncate(time.Minute)
		o := s.retentionPolicy(`"maxDeletions":50,` + retentionSpec(run.Format("0 4 15 2 1 *"), keep("latestPushedK", 1992, "**", "**")))
		for s.establish(ctx, o); o.Status.NextForecast.Time.Before(run.Add(-5 * time.Second)); s.ready(ctx, "RetentionPolicy", o) {
			time.Sleep(time.Until(o.Status.NextForecast.Time))
		}
		Expect(time.Until(run)).To(BeNumerically(">", 5*time.Second), "the reading ends in time")
		copies(2001, 2100)
		time.Sleep(time.Until(o.Status.NextForecast.Time))
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		AddReportEntry("run", fmt.Sprintf("held %s after the run's time\n%s", time.Since(run), s.drainEvents()), ReportEntryVisibilityFailureOrVerbose)
		Consistently(func() any { return s.harbor.Objects("repositories")[0]["artifact_count"] }, 90*time.Second, 10*time.Second).Should(BeEquivalentTo(2101))
		runSQL(ctx, `delete from artifact where digest like 'sha256:00000000%'`)
	})
})
