package siphon

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
	"github.com/portcullis-operator/portcullis/internal/gitlab/tableset"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Tables reads the image that holds the list of replicated tables in the background; tables.Reader does.
type Tables interface {
	// Read returns the answer to a request, or false until it is there.
	Read(ctx context.Context, siphon types.NamespacedName, request tables.Request) (tables.Answer, bool)
	// Forget drops what a Siphon asked for.
	Forget(siphon types.NamespacedName)
	// Done yields a Siphon whose answer is there.
	Done() <-chan event.GenericEvent
}

// publication collects the result of publishing the tables of a Siphon.
type publication struct {
	siphon *v2alpha1.Siphon
	now    time.Time
	// next has the fields of the status that only a Siphon has.
	next v2alpha1.SiphonStatus
	// tables is the condition of the tables; nil leaves it as it was.
	tables *metav1.Condition
}

// tablesInterval is how often the registry is asked at most whether the image moved.
const tablesInterval = 5 * time.Minute

// tablesDue reports whether the registry has to be asked again: never where the last full pass published nothing.
func (p *publication) tablesDue() bool {
	said := apimeta.FindStatusCondition(p.siphon.Status.Conditions, v2alpha1.ConditionTablesResolved)
	if said != nil && said.Reason == v2alpha1.ReasonTablesMounted {
		return false
	}
	checked := p.next.TablesCheckedAt
	return checked == nil || p.now.Sub(checked.Time) >= tablesInterval
}

// says notes the condition of the tables.
func (p *publication) says(status metav1.ConditionStatus, reason, message string) {
	p.tables = &metav1.Condition{Type: v2alpha1.ConditionTablesResolved, Status: status, Reason: reason, Message: message}
}

// publish sees to it that the pods find the list of replicated tables: in the image they mount, or in a ConfigMap that
// takes the image's place. What was published once goes on while the registry does not answer.
func (r *Reconciler) publish(ctx context.Context, p *publication, rendering release.Rendering, gitlabVersion string) (release.Rendering, outcome.Outcome) {
	mounted, image := tableset.Image(rendering.Objects, tableset.Volume), derive.SiphonTablesImage(p.siphon.Spec, gitlabVersion)
	p.next.TablesImage, p.next.TablesSource = image, derive.SiphonTablesSource(p.siphon.Spec)
	if mounted == "" || p.next.TablesSource == v2alpha1.TablesSourceImageVolume {
		p.next.TablesImage = mounted
		p.next.TablesDigest, p.next.TablesConfigMap, p.next.TablesCheckedAt, p.next.TableCount = "", "", nil, 0
		message := "the pods mount tables image " + mounted
		if mounted == "" {
			message = "no pod mounts a tables image, so there is nothing to publish"
		}
		p.says(metav1.ConditionTrue, v2alpha1.ReasonTablesMounted, message)
		r.Tables.Forget(client.ObjectKeyFromObject(p.siphon))
		return rendering, outcome.Continue{}
	}
	published, o := r.tablesOf(ctx, p, image)
	if o.Stops() {
		return rendering, o
	}
	p.next.TablesConfigMap = published.GetName()
	tableset.ReplaceImageVolume(rendering.Objects, tableset.Volume, published.GetName(), tableset.Keys(published))
	rendering.Objects = append([]*unstructured.Unstructured{published}, rendering.Objects...)
	return rendering, outcome.Continue{}
}

// tablesOf returns the ConfigMap of tables as it is to be applied.
func (r *Reconciler) tablesOf(ctx context.Context, p *publication, image string) (*unstructured.Unstructured, outcome.Outcome) {
	live, err := r.publishedTables(ctx, p)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	holds := live != nil && tableset.Contains(live, image, p.next.TablesDigest)
	if holds && !p.tablesDue() {
		return p.again(live, image)
	}
	answer, known := r.read(ctx, p, image, holds)
	if !known {
		return p.meanwhile(live, image, holds)
	}
	p.next.TablesCheckedAt = &metav1.Time{Time: p.now.Truncate(time.Second)}
	content := answer.Content
	switch {
	case answer.Err != nil:
		return p.unread(live, answer.Err)
	case content == nil:
		return p.again(live, image)
	}
	made, err := tableset.ConfigMap(derive.SiphonTablesConfigMap(p.siphon.Name), p.siphon.Namespace, image, content.Digest, content.Files)
	if err != nil {
		return p.unread(live, &tables.FetchError{Image: image, Cause: err})
	}
	p.next.TablesDigest, p.next.TableCount = content.Digest, int32(min(tableset.Count(content.Files), 1<<30)) //nolint:gosec // bounded above
	p.says(metav1.ConditionTrue, v2alpha1.ReasonTablesPublished, fmt.Sprintf("%d tables of image %s (%s) are published", p.next.TableCount, image, content.Digest))
	return made, outcome.Continue{}
}

// again returns the published ConfigMap as it was applied, for another apply.
func (p *publication) again(live *unstructured.Unstructured, image string) (*unstructured.Unstructured, outcome.Outcome) {
	p.says(metav1.ConditionTrue, v2alpha1.ReasonTablesUnchanged, fmt.Sprintf("the tables of image %s (%s) are published", image, p.next.TablesDigest))
	made, err := rebuild(live)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return made, outcome.Continue{}
}

// rebuild makes a published ConfigMap again from what it holds.
func rebuild(live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	files, ok := tableset.Files(live)
	if !ok {
		return nil, fmt.Errorf("read ConfigMap %s of the tables: %w", live.GetName(), errNotTables)
	}
	is := live.GetAnnotations()
	made, err := tableset.ConfigMap(live.GetName(), live.GetNamespace(), is[v2alpha1.AnnotationTablesImage], is[v2alpha1.AnnotationTablesDigest], files)
	if err != nil {
		return nil, fmt.Errorf("rebuild ConfigMap %s of the tables: %w", live.GetName(), err)
	}
	return made, nil
}

// errNotTables says that a ConfigMap does not hold what was published in it.
var errNotTables = errors.New("it does not hold the published tables")

// read asks for the image, or only whether it still is the one that is published. It returns false while there is no
// answer.
func (r *Reconciler) read(ctx context.Context, p *publication, image string, holds bool) (tables.Answer, bool) {
	credentials, err := r.pullSecret(ctx, p)
	if err != nil {
		return tables.Answer{Err: &tables.FetchError{Image: image, Cause: err}}, true
	}
	request := tables.Request{Image: image, PullSecret: credentials}
	if holds {
		request.Digest = p.next.TablesDigest
	}
	return r.Tables.Read(ctx, client.ObjectKeyFromObject(p.siphon), request)
}

// meanwhile is what a pass does until the image is read. It goes on with the tables of this image that are published;
// those of another image are replaced first, so that the pods roll once. A failure stays reported until there is another
// answer.
func (p *publication) meanwhile(live *unstructured.Unstructured, image string, holds bool) (*unstructured.Unstructured, outcome.Outcome) {
	if holds {
		return p.again(live, image)
	}
	said := apimeta.FindStatusCondition(p.siphon.Status.Conditions, v2alpha1.ConditionTablesResolved)
	if said != nil && said.Status == metav1.ConditionFalse && said.ObservedGeneration == p.siphon.Generation {
		return p.keep(live, said.Reason, said.Message)
	}
	message := fmt.Sprintf("reading tables image %q", image)
	p.says(metav1.ConditionUnknown, v2alpha1.ReasonTablesPending, message)
	p.next.TablesImage = p.siphon.Status.TablesImage
	return nil, outcome.Wait{Reason: v2alpha1.ReasonTablesPending, Message: message, After: reconciler.Interval}
}

// unread reports why there are no tables of the image, and goes on with those that are published.
func (p *publication) unread(live *unstructured.Unstructured, err error) (*unstructured.Unstructured, outcome.Outcome) {
	reason := v2alpha1.ReasonTablesFetchFailed
	if _, large := errors.AsType[*tableset.TooLargeError](err); large || errors.Is(err, tables.ErrTooLarge) {
		reason = v2alpha1.ReasonTablesTooLarge
	}
	p.says(metav1.ConditionFalse, reason, err.Error())
	return p.keep(live, reason, err.Error())
}

// keep returns what was published before, of whichever image, or waits where nothing was.
func (p *publication) keep(live *unstructured.Unstructured, reason, message string) (*unstructured.Unstructured, outcome.Outcome) {
	var is map[string]string
	if live != nil {
		is = live.GetAnnotations()
	}
	if live == nil || !tableset.Contains(live, is[v2alpha1.AnnotationTablesImage], is[v2alpha1.AnnotationTablesDigest]) {
		return nil, outcome.Wait{Reason: outcome.Reason(reason), Message: message, After: reconciler.Interval}
	}
	made, err := rebuild(live)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	p.next.TablesImage, p.next.TablesDigest = is[v2alpha1.AnnotationTablesImage], is[v2alpha1.AnnotationTablesDigest]
	return made, outcome.Continue{}
}

func (r *Reconciler) publishedTables(ctx context.Context, p *publication) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	name := derive.SiphonTablesConfigMap(p.siphon.Name)
	reader, err := r.Engine.ClientFor(p.siphon.Namespace)
	if err != nil {
		return nil, err
	}
	err = reader.Get(ctx, client.ObjectKey{Namespace: p.siphon.Namespace, Name: name}, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read ConfigMap %s of the tables: %w", name, err)
	}
	return live, nil
}

// pullSecret returns the credentials the image is pulled with, nil for none.
func (r *Reconciler) pullSecret(ctx context.Context, p *publication) ([]byte, error) {
	if p.siphon.Spec.Tables == nil || p.siphon.Spec.Tables.PullSecretRef == nil {
		return nil, nil
	}
	name := p.siphon.Spec.Tables.PullSecretRef.Name
	var secret corev1.Secret
	reader, err := r.Engine.ClientFor(p.siphon.Namespace)
	if err != nil {
		return nil, err
	}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: p.siphon.Namespace, Name: name}, &secret); err != nil {
		return nil, fmt.Errorf("read Secret %s of spec.tables.pullSecretRef: %w", name, err)
	}
	credentials, ok := secret.Data[corev1.DockerConfigJsonKey]
	if !ok {
		return nil, fmt.Errorf("read Secret %s of spec.tables.pullSecretRef: it has no key %s: %w", name, corev1.DockerConfigJsonKey, errPullSecret)
	}
	return credentials, nil
}

// errPullSecret says that a pull secret is of another type than it has to be.
var errPullSecret = errors.New("it must be of the type kubernetes.io/dockerconfigjson")
