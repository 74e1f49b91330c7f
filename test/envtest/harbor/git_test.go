package harbor_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// manifest is a resource in Git, through all its names.
type manifest struct {
	sample

	// content is what Git has, and applied what the cluster has; either may be nil. Removed is the last content of one that Git dropped.
	content, applied, removed *unstructured.Unstructured
}

// repository applies commits as a GitOps tool does, in a seeded order, and notes what the operator does with each resource.
type repository struct {
	*stage

	random    *rand.Rand
	manifests []*manifest
	did       map[string]string
	// forecast is how many artifacts the retention policy deletes, by the last plan.
	forecast int64
	// renames and robots make names unique.
	renames, robots int
}

func asManifest(o lifecycle.Managed) *unstructured.Unstructured {
	GinkgoHelper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	Expect(err).NotTo(HaveOccurred())
	u := &unstructured.Unstructured{Object: map[string]any{"spec": content["spec"]}}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kindNameOf(o)))
	u.SetNamespace(o.GetNamespace())
	u.SetName(o.GetName())
	return u
}

func asTyped(u *unstructured.Unstructured) lifecycle.Managed {
	GinkgoHelper()
	o, err := w.Live.Scheme().New(u.GroupVersionKind())
	Expect(err).NotTo(HaveOccurred())
	Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, o)).To(Succeed())
	return o.(lifecycle.Managed)
}

// newRepository has a resource of every kind, each after those that it refers to.
func newRepository(ctx context.Context, seed uint64) *repository {
	r := &repository{stage: open(ctx), random: rand.New(rand.NewPCG(seed, 4))}
	all := r.samples()
	withSpec(all["Robot"].object, `"pullSecret":"pull"`)
	delete(all["Configuration"].object.(*v1alpha1.Configuration).Spec.Settings, "read_only")
	withSpec(all["Configuration"].object, `"settings":{"session_timeout":{"value":90}}`)
	samples := []sample{{object: r.project().object}, {object: r.user("alice")}, all["Registry"], all["ScannerRegistration"], all["UserGroupClaim"]}
	for _, name := range names() {
		if r.supportsKind(name) && !slices.Contains([]string{"Registry", "ScannerRegistration", "UserGroupClaim"}, name) {
			samples = append(samples, all[name])
		}
	}
	samples = append(samples, sample{object: &v1alpha1.Member{ObjectMeta: r.at("devs"), Spec: v1alpha1.MemberSpec{
		OwnedSpec: owned(), ProjectRef: v1alpha1.ResourceReference{Name: "alpha"}, Role: "guest",
		MemberGroup: &v1alpha1.MemberGroup{GroupClaimRef: v1alpha1.ResourceReference{Name: "devs"}},
	}}})
	for _, it := range samples {
		r.manifests = append(r.manifests, &manifest{sample: it, content: asManifest(it.object)})
	}
	return r
}

// referenced is how many manifests at the start others depend on.
const referenced = 5

func (r *repository) chance(oneIn int) bool { return r.random.IntN(oneIn) == 0 }

// rename gives some resources another name, and with them those that refer to one: references are immutable.
func (r *repository) rename() {
	renamed := map[string]string{}
	for _, m := range r.manifests {
		u := cmp.Or(m.content, m.removed).DeepCopy()
		if follow(u.Object["spec"], renamed) || r.chance(2) {
			if named, ok := asTyped(u).(interface{ HarborName() string }); ok {
				withField(u, named.HarborName(), "name")
			}
			r.renames++
			name := fmt.Sprint(m.object.GetName(), "-", r.renames)
			renamed[u.GetKind()+"/"+u.GetName()] = name
			u.SetName(name)
		}
		if u.GetKind() == "Robot" && r.chance(2) {
			withField(u, map[string]any{"name": fmt.Sprint("token-", r.robots, "-", r.random.IntN(2)), "key": fmt.Sprint("key", r.random.IntN(2))}, "secretRef")
		}
		if m.content == nil {
			m.removed = u
		} else {
			m.content = u
		}
	}
}

func withField(u *unstructured.Unstructured, value any, field string) {
	GinkgoHelper()
	Expect(unstructured.SetNestedField(u.Object, value, "spec", field)).To(Succeed())
}

// follow points the references below a value to the new names, and reports whether one changed.
func follow(value any, renamed map[string]string) bool {
	kinds := map[string]string{"projectRef": "Project", "userRef": "User", "groupClaimRef": "UserGroupClaim", "sourceRegistryRef": "Registry"}
	changed := false
	items, _ := value.([]any)
	for _, item := range items {
		changed = follow(item, renamed) || changed
	}
	fields, _ := value.(map[string]any)
	for field, child := range fields {
		ref, _ := child.(map[string]any)
		if name := renamed[kinds[field]+"/"+values.StringAt(ref, "name")]; name != "" {
			ref["name"], changed = name, true
		}
		changed = follow(child, renamed) || changed
	}
	return changed
}

// edit changes, removes and brings back resources, and lets people change objects in Harbor.
func (r *repository) edit() {
	for i, m := range r.manifests {
		switch choice := r.random.IntN(6); {
		case m.content == nil:
			if m.content = m.removed.DeepCopy(); r.chance(2) {
				withField(m.content, "CreateOrAdopt", "creationPolicy")
			}
			if m.content.GetKind() == "Robot" { // The Secrets of the deleted one have stayed.
				r.robots++
				for _, field := range []string{"secretRef", "pullSecret", "tokenNonce"} {
					unstructured.RemoveNestedField(m.content.Object, "spec", field)
				}
			}
		case choice <= 1 && m.change != nil:
			o := asTyped(m.content)
			m.change(o)
			m.content = asManifest(o)
		case choice == 2 && i >= referenced:
			m.removed, m.content = m.content, nil
		case choice == 3 && slices.Contains([]string{"labels", "webhooks", "members", "quotas"}, m.sort):
			r.harbor.Change(m.sort, m.drift)
		case choice >= 3 && m.sort == "retentions":
			m.content = m.content.DeepCopy()
			withField(m.content, map[string]any{"settings": map[string]any{"cron": "0 0 0 1 1 *"}}, "trigger")
			withField(m.content, int64(r.random.IntN(4)), "maxDeletions")
			withField(m.content, []any{map[string]any{
				"template": "always", "tagSelectors": []any{map[string]any{"pattern": []string{"v*", "w*", "**"}[r.random.IntN(3)]}},
			}}, "rules")
		case choice == 4 && m.sort == "robots":
			m.content = m.content.DeepCopy()
			withField(m.content, strconv.Itoa(r.random.Int()), "tokenNonce")
		case choice == 5 && i >= referenced:
			m.content = m.content.DeepCopy()
			withField(m.content, "Orphan", "deletionPolicy")
		}
	}
}

// planned returns the plan for the current commit, in the form of did.
func (r *repository) planned(ctx context.Context, knowsCluster bool) map[string]string {
	GinkgoHelper()
	options := plan.Options{Harbor: r.asAdmin(), URL: r.harbor.URL, Prune: knowsCluster, Now: time.Now}
	for _, m := range r.manifests {
		if m.content != nil {
			options.Resources = append(options.Resources, m.content)
		}
	}
	if knowsCluster {
		options.Existing = r.export(ctx)
	}
	out := map[string]string{}
	r.readsOnly(func() {
		made, err := plan.Make(ctx, options)
		Expect(err).NotTo(HaveOccurred())
		for _, e := range made.Entries {
			if e.Forecast != nil {
				r.forecast = e.Forecast.WouldDelete
			}
			out[e.Kind+"/"+e.Name] = summary(e.Kind, e.Action, cmp.Or(e.Reason, strings.Join(e.Fields, ", ")))
		}
	})
	return out
}

func summary(kind string, action lifecycle.Action, detail string) string {
	if kind == "Quota" && action == lifecycle.Update {
		detail = "" // The plan cannot read the quota of a project that does not exist yet.
	}
	return strings.TrimSpace(string(action) + " " + detail)
}

// export is what kubectl get harbor,secrets prints.
func (s *stage) export(ctx context.Context) []*unstructured.Unstructured {
	GinkgoHelper()
	var out []*unstructured.Unstructured
	for _, gvk := range append(v1alpha1.Kinds(), corev1.SchemeGroupVersion.WithKind("Secret")) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		Expect(w.Live.List(ctx, list, client.InNamespace(s.namespace))).To(Succeed())
		for i := range list.Items {
			if list.Items[i].GetNamespace() != "" {
				out = append(out, &list.Items[i])
			}
		}
	}
	return out
}

// sync creates, updates and prunes in any order, while the operator looks at any resource in between. It returns what the operator did.
func (r *repository) sync(ctx context.Context) map[string]string {
	GinkgoHelper()
	var steps []func()
	var resources []lifecycle.Managed
	for _, m := range r.manifests {
		old, next := m.applied, m.content
		m.applied = next
		same := old != nil && next != nil && old.GetName() == next.GetName()
		if old != nil && !same {
			resources = append(resources, asTyped(old))
			steps = append(steps, func() { Expect(w.Live.Delete(ctx, old)).To(Succeed()) })
		}
		if next != nil {
			resources = append(resources, asTyped(next))
			steps = append(steps, func() { r.apply(ctx, next) })
		}
	}
	r.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	r.did = map[string]string{}
	r.withGrace(time.Hour)
	for _, step := range steps {
		if step(); r.chance(2) {
			// One that still has its old spec would correct drift with that.
			if o := resources[r.random.IntN(len(resources))]; reload(ctx, o) && (o.GetDeletionTimestamp() != nil || o.GetHarborStatus().ObservedGeneration < 0) {
				r.observe(ctx, o)
			}
		}
	}
	r.withGrace(0)
	r.random.Shuffle(len(resources), func(i, j int) { resources[i], resources[j] = resources[j], resources[i] })
	for range 8 {
		resources = slices.DeleteFunc(resources, func(o lifecycle.Managed) bool { return r.observe(ctx, o) })
	}
	for _, o := range resources {
		r.did[kindNameOf(o)+"/"+o.GetName()] = summary("", plan.Blocked, conditionOf(o, "Ready").Reason)
		if policy, ok := o.(*v1alpha1.RetentionPolicy); ok && policy.Status.Held != nil {
			r.did["RetentionPolicy/"+o.GetName()] = summary("", plan.Hold, conditionOf(o, "Ready").Reason)
			Expect(policy.Status.Held.WouldDelete).To(Equal(r.forecast))
		}
	}
	return r.did
}

func (r *repository) apply(ctx context.Context, u *unstructured.Unstructured) {
	GinkgoHelper()
	stored := u.DeepCopy()
	if w.Live.Get(ctx, client.ObjectKeyFromObject(u), stored) != nil {
		Expect(w.Live.Create(ctx, u.DeepCopy())).To(Succeed())
		return
	}
	stored.Object["spec"] = u.Object["spec"]
	Expect(w.Live.Update(ctx, stored)).To(Succeed())
}

var changedFields = regexp.MustCompile(`changed: (.*)`)

// observe reconciles a resource, notes what its events say, and reports whether it is Ready or gone.
func (r *repository) observe(ctx context.Context, o lifecycle.Managed) bool {
	GinkgoHelper()
	if !reload(ctx, o) {
		return true
	}
	r.drainEvents()
	reason, name := r.step(ctx, o), kindNameOf(o)+"/"+o.GetName()
	events, gone := r.drainEvents(), !reload(ctx, o)
	GinkgoWriter.Println(name, reason, events)
	if policy, ok := o.(*v1alpha1.RetentionPolicy); ok && reason == v1alpha1.ReasonReconciled && !gone && policy.Status.Forecast != nil && o.GetDeletionTimestamp() == nil {
		Expect(policy.Status.Forecast.WouldDelete).To(Equal(r.forecast))
	}
	var fields []string
	if found := changedFields.FindStringSubmatch(events); found != nil {
		fields = strings.Split(found[1], ", ")
	}
	if strings.Contains(events, v1alpha1.EventTokenRotated) {
		fields = append(fields, "tokenNonce")
		slices.Sort(fields)
	}
	action := lifecycle.Unchanged
	switch has := func(reason string) bool { return strings.Contains(events, "Normal "+reason+" ") }; {
	case has(v1alpha1.EventCreated):
		action, fields = lifecycle.Create, nil
	case has(v1alpha1.EventAdopted):
		action = lifecycle.Adopt
	case has(v1alpha1.EventDeleted):
		action = lifecycle.Delete
	case has(v1alpha1.EventHandedOver):
		action = lifecycle.HandOver
	case gone:
		action = lifecycle.Orphan
	case len(fields) > 0:
		action = lifecycle.Update
	}
	if r.did[name] == "" || action != lifecycle.Unchanged {
		r.did[name] = summary(kindNameOf(o), action, strings.Join(fields, ", "))
	}
	return gone || reason == v1alpha1.ReasonReconciled && o.GetDeletionTimestamp() == nil
}

// token returns the token in the Secret that the Robot names, which Harbor must accept. It is empty where no Robot has one.
func (r *repository) token(ctx context.Context) string {
	GinkgoHelper()
	m := r.manifests[slices.IndexFunc(r.manifests, func(m *manifest) bool { return m.sort == "robots" })]
	if m.applied == nil {
		return ""
	}
	o := asTyped(m.applied).(*v1alpha1.Robot)
	if reload(ctx, o); o.Status.LastRotatedAt == nil {
		return ""
	}
	ref := cmp.Or(o.Spec.SecretRef, &v1alpha1.SecretReference{Name: o.Name + "-secret", Key: "secret"})
	data := r.secret(ctx, ref.Name).Data
	Expect(r.asAdmin().Accepts(ctx, string(data["username"]), string(data[ref.Key]))).To(BeTrue())
	return string(data[ref.Key])
}
