package harbor_test

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// repository applies commits as a GitOps tool does, in a seeded order, and notes what the operator does with each
// resource.
type repository struct {
	*stage

	random    *rand.Rand
	manifests []*manifest
	// actions has the operator's action for each KIND/NAME in the last sync.
	actions map[string]string
	// plannedDeletions is how many artifacts the retention policy deletes, by the last plan.
	plannedDeletions int64
	// plansTagRuleChange is true if the last plan changes what the immutable tag rule protects.
	plansTagRuleChange bool
	// renames and robots make names unique.
	renames, robots int
}

// manifest is a resource in Git, through all its names.
type manifest struct {
	sample

	content *unstructured.Unstructured // What Git has, or nil.
	applied *unstructured.Unstructured // What the cluster has, or nil.
	removed *unstructured.Unstructured // The last content, if Git has dropped the resource.
}

// parentCount is how many manifests at the start others depend on.
const parentCount = 5

// newRepository has a resource of every kind, each after those that it refers to.
func newRepository(ctx context.Context, seed uint64) *repository {
	r := &repository{stage: open(ctx), random: rand.New(rand.NewPCG(seed, 4))}
	all := r.samples()

	// Give the Robot a second Secret, and replace read_only, with which Harbor would refuse the other resources.
	withSpec(all["Robot"].object, `"pullSecret":"pull"`)
	delete(all["Configuration"].object.(*v1alpha1.Configuration).Spec.Settings, "read_only")
	withSpec(all["Configuration"].object, `"settings":{"session_timeout":{"value":90}}`)

	// These are the first parentCount manifests.
	samples := []sample{
		{object: r.alphaProject()},
		{object: r.user("alice")},
		all["Registry"],
		all["ScannerRegistration"],
		all["UserGroupClaim"],
	}
	for _, name := range names() {
		isListed := slices.Contains([]string{"Registry", "ScannerRegistration", "UserGroupClaim"}, name)
		if r.supportsKind(name) && !isListed {
			samples = append(samples, all[name])
		}
	}

	// The sample Member is a user. Add one that is a group.
	samples = append(samples, sample{object: &v1alpha1.Member{ObjectMeta: r.at("devs"), Spec: v1alpha1.MemberSpec{
		OwnedSpec: owned(), ProjectRef: v1alpha1.ResourceReference{Name: "alpha"}, Role: "guest",
		MemberGroup: &v1alpha1.MemberGroup{GroupClaimRef: v1alpha1.ResourceReference{Name: "devs"}},
	}}})

	for _, fixture := range samples {
		r.manifests = append(r.manifests, &manifest{sample: fixture, content: asManifest(fixture.object)})
	}
	return r
}

// validRobotToken returns the token in the Secret that the Robot names, which Harbor must accept. It is empty where
// no Robot has one.
func (r *repository) validRobotToken(ctx context.Context) string {
	GinkgoHelper()

	file := r.manifests[slices.IndexFunc(r.manifests, func(file *manifest) bool { return file.sort == "robots" })]
	if file.applied == nil {
		return ""
	}
	robot := asTyped(file.applied).(*v1alpha1.Robot)
	reload(ctx, robot)
	if robot.Status.LastRotatedAt == nil {
		return ""
	}

	ref := cmp.Or(robot.Spec.SecretRef, &v1alpha1.SecretReference{Name: robot.Name + "-secret", Key: "secret"})
	data := r.secret(ctx, ref.Name).Data
	Expect(r.asAdmin().Accepts(ctx, string(data["username"]), string(data[ref.Key]))).
		To(BeTrue(), "Harbor accepts the token")
	return string(data[ref.Key])
}

// asManifest returns a resource as Git has it: with its kind, name and spec only.
func asManifest(resource lifecycle.Managed) *unstructured.Unstructured {
	GinkgoHelper()

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
	Expect(err).NotTo(HaveOccurred())

	object := &unstructured.Unstructured{Object: map[string]any{"spec": content["spec"]}}
	object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kindNameOf(resource)))
	object.SetNamespace(resource.GetNamespace())
	object.SetName(resource.GetName())
	return object
}

// asTyped converts a manifest to the Go type of its kind.
func asTyped(object *unstructured.Unstructured) lifecycle.Managed {
	GinkgoHelper()

	resource, err := w.Live.Scheme().New(object.GroupVersionKind())
	Expect(err).NotTo(HaveOccurred())
	Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, resource)).To(Succeed())
	return resource.(lifecycle.Managed)
}
