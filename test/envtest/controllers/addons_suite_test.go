package controllers_test

import (
	"context"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/controller/orbit"
	"github.com/portcullis-operator/portcullis/internal/controller/siphon"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// addonPlace is a namespace with the two reconcilers that look after it. Neither may read a Secret unless a spec says so.
type addonPlace struct {
	namespace string
	siphons   *siphon.Reconciler
	orbits    *orbit.Reconciler
	counts    *world.Calls
	secrets   *secrets
	shelf     *shelf
	events    *events.FakeRecorder
	now       time.Time
}

func newAddonPlace(ctx context.Context) *addonPlace {
	GinkgoHelper()
	p := &addonPlace{namespace: releases.Namespace(ctx, GinkgoTB()), now: time.Now(), shelf: newShelf(), events: events.NewFakeRecorder(1000)}
	p.restart()
	return p
}

// restart puts reconcilers of a manager that has just started in place of those there were.
func (p *addonPlace) restart() {
	p.secrets = &secrets{}
	c, counts := world.Counting(p.secrets.closed(releases.Live))
	p.counts = counts
	now := func() time.Time { return p.now }
	p.siphons = &siphon.Reconciler{Cached: c, Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, siphon.Manager, p.events), Tables: p.shelf, Now: now}
	p.orbits = &orbit.Reconciler{Cached: c, Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, orbit.Manager, p.events), Now: now}
}

// charts puts other charts in place of those the reconcilers came with.
func (p *addonPlace) charts(of *chart.Catalogue) {
	for _, r := range []*admit.Reviewer{p.siphons.Reviewer, p.orbits.Reviewer} {
		if known, ok := r.Facts.(facts.WithSecrets); ok {
			known.Charts = of
		}
	}
}

// whole is a place with an instance that serves, a Siphon and an Orbit, both applied and rolled out.
func whole(ctx context.Context) *addonPlace {
	GinkgoHelper()
	p := newAddonPlace(ctx)
	store(ctx, newCore(p.namespace), serving)
	store(ctx, newSiphon(p.namespace), nil)
	p.passSiphon(ctx)
	p.rolledOut(ctx)
	p.passSiphon(ctx)
	store(ctx, newOrbit(p.namespace), nil)
	p.passOrbit(ctx)
	p.rolledOut(ctx)
	p.passOrbit(ctx)
	return p
}

// store creates a resource and writes its status.
func store[T client.Object](ctx context.Context, o T, status func(T)) {
	GinkgoHelper()
	Expect(releases.Live.Create(ctx, o)).To(Succeed())
	if status != nil {
		status(o)
		Expect(releases.Live.Status().Update(ctx, o)).To(Succeed())
	}
}

func key(namespace, name string) client.ObjectKey {
	return client.ObjectKey{Namespace: namespace, Name: name}
}

// edit changes a stored resource.
func edit[T client.Object](ctx context.Context, p *addonPlace, o T, name string, change func(T)) {
	GinkgoHelper()
	Expect(releases.Live.Get(ctx, key(p.namespace, name), o)).To(Succeed())
	change(o)
	Expect(releases.Live.Update(ctx, o)).To(Succeed())
}

// report changes what a stored resource reports.
func report[T client.Object](ctx context.Context, p *addonPlace, o T, name string, change func(T)) {
	GinkgoHelper()
	Expect(releases.Live.Get(ctx, key(p.namespace, name), o)).To(Succeed())
	change(o)
	Expect(releases.Live.Status().Update(ctx, o)).To(Succeed())
}

func (p *addonPlace) core(ctx context.Context, change func(*v2alpha1.GitLabCore)) {
	GinkgoHelper()
	edit(ctx, p, &v2alpha1.GitLabCore{}, instanceName, change)
}

func (p *addonPlace) coreReports(ctx context.Context, change func(*v2alpha1.GitLabCore)) {
	GinkgoHelper()
	report(ctx, p, &v2alpha1.GitLabCore{}, instanceName, change)
}

func (p *addonPlace) siphon(ctx context.Context, change func(*v2alpha1.Siphon)) {
	GinkgoHelper()
	edit(ctx, p, &v2alpha1.Siphon{}, siphonName, change)
}

func (p *addonPlace) siphonReports(ctx context.Context, change func(*v2alpha1.Siphon)) {
	GinkgoHelper()
	report(ctx, p, &v2alpha1.Siphon{}, siphonName, change)
}

func (p *addonPlace) orbit(ctx context.Context, change func(*v2alpha1.Orbit)) {
	GinkgoHelper()
	edit(ctx, p, &v2alpha1.Orbit{}, orbitName, change)
}

func (p *addonPlace) reconcile(ctx context.Context, r reconcile.Reconciler, name string) (ctrl.Result, error) {
	if _, ok := r.(*siphon.Reconciler); ok {
		ctx = context.WithValue(ctx, ofSiphon{}, true)
	}
	return r.Reconcile(ctx, ctrl.Request{NamespacedName: key(p.namespace, name)})
}

// passSiphon runs one reconcile that must not fail.
func (p *addonPlace) passSiphon(ctx context.Context) *v2alpha1.Siphon {
	GinkgoHelper()
	_, err := p.reconcile(ctx, p.siphons, siphonName)
	Expect(err).NotTo(HaveOccurred())
	s := &v2alpha1.Siphon{}
	Expect(releases.Live.Get(ctx, key(p.namespace, siphonName), s)).To(Succeed())
	Expect(s).To(expect.ObeyStatusLaws())
	return s
}

// passOrbit runs one reconcile that must not fail.
func (p *addonPlace) passOrbit(ctx context.Context) *v2alpha1.Orbit {
	GinkgoHelper()
	_, err := p.reconcile(ctx, p.orbits, orbitName)
	Expect(err).NotTo(HaveOccurred())
	o := &v2alpha1.Orbit{}
	Expect(releases.Live.Get(ctx, key(p.namespace, orbitName), o)).To(Succeed())
	Expect(o).To(expect.ObeyStatusLaws())
	return o
}

// exists reports whether an object of the namespace is there.
func (p *addonPlace) exists(ctx context.Context, o client.Object, name string) bool {
	GinkgoHelper()
	err := releases.Live.Get(ctx, key(p.namespace, name), o)
	if apierrors.IsNotFound(err) {
		return false
	}
	Expect(err).NotTo(HaveOccurred())
	return o.GetDeletionTimestamp().IsZero()
}

// deployments lists those of the namespace.
func (p *addonPlace) deployments(ctx context.Context) []string {
	GinkgoHelper()
	var list appsv1.DeploymentList
	Expect(releases.Live.List(ctx, &list, client.InNamespace(p.namespace))).To(Succeed())
	var out []string
	for _, d := range list.Items {
		out = append(out, d.Name)
	}
	slices.Sort(out)
	return out
}

// config is the text of a ConfigMap with one file.
func (p *addonPlace) config(ctx context.Context, name string) string {
	GinkgoHelper()
	cm := &corev1.ConfigMap{}
	Expect(releases.Live.Get(ctx, key(p.namespace, name), cm)).To(Succeed())
	var text strings.Builder
	for _, content := range cm.Data {
		text.WriteString(content)
	}
	return text.String()
}

// rolledOut plays the controllers of workloads, for the named Deployments or for all.
func (p *addonPlace) rolledOut(ctx context.Context, names ...string) {
	GinkgoHelper()
	Expect(world.RollOut(ctx, releases.Live, p.namespace, names...)).To(Succeed())
}

// says expects a condition and returns its message.
func says(o client.Object, conditionType string, status metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	c, found, err := expect.Condition(o, conditionType)
	Expect(err).NotTo(HaveOccurred())
	Expect(found).To(BeTrue(), conditionType)
	Expect(string(c.Status)+"/"+c.Reason).To(Equal(string(status)+"/"+reason), "%s: %s", conditionType, oneLine(c.Message))
	return c.Message
}

// told returns the events sent so far, as type, reason and text.
func (p *addonPlace) told() []string {
	var out []string
	for {
		select {
		case e := <-p.events.Events:
			out = append(out, e)
		default:
			return out
		}
	}
}

// get returns an object that must be there.
func (p *addonPlace) get(ctx context.Context, o client.Object, name string) client.Object {
	GinkgoHelper()
	Expect(releases.Live.Get(ctx, key(p.namespace, name), o)).To(Succeed())
	return o
}

func (p *addonPlace) deployment(ctx context.Context, name string) *appsv1.Deployment {
	GinkgoHelper()
	d := &appsv1.Deployment{}
	p.get(ctx, d, name)
	return d
}
