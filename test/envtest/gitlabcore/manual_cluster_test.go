package gitlabcore_test

import (
	"cmp"
	"context"
	cryptorand "crypto/rand"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// hookRounds is how many reconciles see a hook Job at work.
const hookRounds = 3

// playedCluster does for one namespace what the controllers and the pods of a cluster would. It calls no code of the operator.
type playedCluster struct {
	namespace string
	// files is a folder with the keys that the running pods have copied.
	files string
	// stalls chooses the Jobs that do not end, and down the workloads that do not roll out, by a part of their names.
	stalls, down string

	ages map[types.UID]int
	// templates has the pod template that the pod of each Deployment was started with.
	templates map[string]string
	// hooksRun and podsStarted count, and lastStart is when the last pod started.
	hooksRun, podsStarted int
	lastStart             time.Time
}

// play takes everything one round further, and reports whether anything moved.
func (c *playedCluster) play(ctx context.Context) bool {
	GinkgoHelper()
	collected, jobs, workloads := c.collect(ctx), c.playJobs(ctx), c.playWorkloads(ctx)
	return collected || jobs || workloads
}

func (c *playedCluster) list(ctx context.Context, kind string) []unstructured.Unstructured {
	GinkgoHelper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(listKind(kind))
	Expect(w.Live.List(ctx, list, client.InNamespace(c.namespace))).To(Succeed())
	return list.Items
}

// collect is the garbage collector.
func (c *playedCluster) collect(ctx context.Context) (moved bool) {
	GinkgoHelper()
	for _, kind := range []string{"batch/v1/Job", "apps/v1/StatefulSet", "apps.gitlab.com/v2alpha1/GitLabCore"} {
		for _, o := range c.list(ctx, kind) {
			finalizers := slices.DeleteFunc(o.GetFinalizers(), func(f string) bool {
				return f == metav1.FinalizerOrphanDependents || f == metav1.FinalizerDeleteDependents
			})
			if len(finalizers) == len(o.GetFinalizers()) {
				continue
			}
			c.deleteDependents(ctx, &o)
			patch := client.MergeFrom(o.DeepCopy())
			o.SetFinalizers(finalizers)
			Expect(client.IgnoreNotFound(w.Live.Patch(ctx, &o, patch))).To(Succeed())
			moved = true
		}
	}
	return moved
}

func (c *playedCluster) deleteDependents(ctx context.Context, owner *unstructured.Unstructured) {
	GinkgoHelper()
	kinds, _, _ := unstructured.NestedStringSlice(owner.Object, "status", "renderedKinds")
	if len(kinds) == 0 {
		return
	}
	for _, kind := range append(kinds, "v1/Secret") {
		for _, o := range c.list(ctx, kind) {
			if metav1.IsControlledBy(&o, owner) {
				Expect(w.Live.Delete(ctx, &o, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
			}
		}
	}
}

func (c *playedCluster) playJobs(ctx context.Context) (moved bool) {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(c.namespace))).To(Succeed())
	for _, job := range jobs.Items {
		if len(job.Status.Conditions) > 0 || job.DeletionTimestamp != nil || c.stalls != "" && strings.Contains(job.Name, c.stalls) {
			continue
		}
		moved = true
		c.ages[job.UID]++
		how := batchv1.JobComplete
		if strings.Contains(job.Name, "-shared-secrets") {
			if c.ages[job.UID] <= hookRounds {
				continue
			}
			how = c.runHook(ctx, job.Spec.Template.Labels["release"])
		}
		Expect(world.EndJob(ctx, w.Live, client.ObjectKeyFromObject(&job), how)).To(Succeed())
	}
	return moved
}

var generatedSecret = regexp.MustCompile(`(?m)^\s*(?:generate |generate_secret_if_needed |rails_secret=)"?([a-z][\w.-]*)"?(.*)$`)

// runHook does what the script of the published charts does: it creates each Secret that it names and that is missing, adds missing
// Rails keys, and fails on a Rails key with two entries.
func (c *playedCluster) runHook(ctx context.Context, release string) batchv1.JobConditionType {
	GinkgoHelper()
	c.hooksRun++
	script := &corev1.ConfigMap{}
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: release + "-shared-secrets"}, script)).To(Succeed())
	// The stand-in's script has no host keys.
	text := script.Data["generate-secrets"] + "\ngenerate " + release + "-gitlab-shell-host-keys host_keys"
	for _, line := range generatedSecret.FindAllStringSubmatch(text, -1) {
		name, data := line[1], c.secret(ctx, line[1])
		switch {
		case line[2] == "" || line[2] == " secrets.yml":
			if strings.Contains(string(data["secrets.yml"]), "primary_key: [firstkey,") {
				return batchv1.JobFailed
			}
			c.writeSecret(ctx, name, "secrets.yml", withRailsKeys(string(data["secrets.yml"])))
		case data == nil:
			for _, key := range generatedKeys(line[2]) {
				c.writeSecret(ctx, name, key, cryptorand.Text())
			}
		}
	}
	return batchv1.JobComplete
}

var keyFlag = regexp.MustCompile(`--from-(?:literal|file)="?([\w.-]+)"?=`)

// generatedKeys returns the keys of a Secret, from the arguments that follow its name in the hook's script.
// The published charts pass flags such as --from-literal="shared_secret"=VALUE, and the stand-in passes the key itself.
func generatedKeys(arguments string) []string {
	if strings.HasSuffix(arguments, " host_keys") {
		return []string{"ssh_host_rsa_key"} // host_keys is a folder with one file for each key.
	}
	if !strings.Contains(arguments, "--from-") {
		return strings.Fields(arguments)
	}

	var keys []string
	for _, match := range keyFlag.FindAllStringSubmatch(arguments, -1) {
		keys = append(keys, match[1])
	}
	Expect(keys).NotTo(BeEmpty(), "no key in the arguments %q", arguments)
	return keys
}

func withRailsKeys(file string) string {
	file = cmp.Or(file, "production:\n  active_record_encryption_primary_key: [firstkey]\n")
	for _, field := range []string{"secret_key_base", "otp_key_base", "db_key_base"} {
		if !strings.Contains(file, field) {
			file += "  " + field + ": " + cryptorand.Text() + "\n"
		}
	}
	return file
}

// secret is nil for one that does not exist.
func (c *playedCluster) secret(ctx context.Context, name string) map[string][]byte {
	GinkgoHelper()
	secret := &corev1.Secret{}
	Expect(client.IgnoreNotFound(w.Live.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, secret))).To(Succeed())
	return secret.Data
}

func (c *playedCluster) writeSecret(ctx context.Context, name, key, value string) {
	GinkgoHelper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: name}, StringData: map[string]string{key: value}}
	err := w.Live.Create(ctx, secret)
	if apierrors.IsAlreadyExists(err) {
		err = w.Live.Patch(ctx, secret, client.Merge)
	}
	Expect(err).To(Succeed())
}

func (c *playedCluster) playWorkloads(ctx context.Context) (moved bool) {
	GinkgoHelper()
	var behind []string
	for _, o := range slices.Concat(c.list(ctx, "apps/v1/Deployment"), c.list(ctx, "apps/v1/StatefulSet")) {
		seen, _, _ := unstructured.NestedInt64(o.Object, "status", "observedGeneration")
		if seen == o.GetGeneration() || c.down != "" && strings.Contains(o.GetName(), c.down) {
			continue
		}
		behind = append(behind, o.GetName())
		if app := o.GetLabels()["app"]; app == "webservice" || app == "gitlab-shell" {
			c.startPod(ctx, o.GetName())
		}
	}
	if len(behind) > 0 {
		Expect(client.IgnoreNotFound(ignoreConflict(world.RollOut(ctx, w.Live, c.namespace, behind...)))).To(Succeed())
	}
	return len(behind) > 0
}

// ignoreConflict is for a write beside a command that runs. The next round repeats it.
func ignoreConflict(err error) error {
	if apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// startPod replaces the pod of a Deployment whose template has changed. The pod copies its keys, as GitLab's init containers do.
func (c *playedCluster) startPod(ctx context.Context, name string) {
	GinkgoHelper()
	d := &appsv1.Deployment{}
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, d)).To(Succeed())
	template := string(d.UID) + d.Spec.Template.String()
	if d.Spec.Paused || c.templates[name] == template {
		return
	}
	c.templates[name], c.lastStart = template, time.Now()
	c.podsStarted++
	for _, secret := range mountedSecrets(d) {
		for key, value := range c.secret(ctx, secret) {
			if key == "secrets.yml" || strings.HasSuffix(secret, "host-keys") {
				Expect(os.WriteFile(filepath.Join(c.files, key), value, 0o600)).To(Succeed())
			}
		}
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: name, Labels: d.Spec.Template.Labels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "main"}}},
	}
	Expect(client.IgnoreNotFound(w.Live.Delete(ctx, pod))).To(Succeed())
	Expect(w.Live.Create(ctx, pod)).To(Succeed())
	running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.lastStart)}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", State: corev1.ContainerState{Running: running}}}
	Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())
}

func mountedSecrets(d *appsv1.Deployment) []string {
	var names []string
	for _, volume := range d.Spec.Template.Spec.Volumes {
		if volume.Secret != nil {
			names = append(names, volume.Secret.SecretName)
		}
		for _, source := range cmp.Or(volume.Projected, &corev1.ProjectedVolumeSource{}).Sources {
			if source.Secret != nil {
				names = append(names, source.Secret.Name)
			}
		}
	}
	return names
}

// podKeys returns the Rails keys that the pod of webservice has.
func (c *playedCluster) podKeys() string {
	GinkgoHelper()
	return testfile.Text(GinkgoTB(), filepath.Join(c.files, "secrets.yml"))
}
