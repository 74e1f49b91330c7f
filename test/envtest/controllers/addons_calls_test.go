package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// secrets are closed to a client until a spec opens them. Their metadata is not: it tells which there are, and no value.
type secrets struct {
	open atomic.Bool
	// refused counts the reads that were refused.
	refused atomic.Int64
}

// ofSiphon marks the context of a Siphon's reconcile, which reads the Secrets of its pods to notice a rotation.
type ofSiphon struct{}

var errSecret = errors.New("no Secret may be read here")

// closed returns a client that reads no Secret.
func (s *secrets) closed(c client.WithWatch) client.WithWatch {
	return world.Through(c, func(ctx context.Context, call world.Call, send func() error) error {
		_, list := call.Object.(*metav1.PartialObjectMetadataList)
		if _, metadata := call.Object.(*metav1.PartialObjectMetadata); metadata || list || !call.Reads() || s.open.Load() || ctx.Value(ofSiphon{}) != nil {
			return send()
		}
		gvk, err := apiutil.GVKForObject(call.Object.(runtime.Object), c.Scheme())
		if err != nil {
			return fmt.Errorf("tell whether it is a Secret: %w", err)
		}
		if gvk.Group != corev1.GroupName || strings.TrimSuffix(gvk.Kind, "List") != "Secret" {
			return send()
		}
		s.refused.Add(1)
		return errSecret
	})
}

// shelf is a registry with one image of tables.
type shelf struct {
	digest string
	files  map[string][]byte
	err    error
	slow   bool
	// asked counts the questions, and secret is the pull Secret the last one came with.
	asked  int
	secret string
	image  string
}

func newShelf() *shelf {
	return &shelf{digest: "sha256:one", files: map[string][]byte{
		"db/projects.yaml": []byte("table: projects\n"), "db/issues.yaml": []byte("table: issues\n"),
	}}
}

// Read answers at once, unless the registry is slow.
func (s *shelf) Read(_ context.Context, _ types.NamespacedName, request tables.Request) (tables.Answer, bool) {
	s.asked++
	s.image, s.secret = request.Image, string(request.PullSecret)
	switch {
	case s.slow:
		return tables.Answer{}, false
	case s.err != nil:
		return tables.Answer{Err: &tables.FetchError{Image: s.image, Cause: s.err}}, true
	case request.Digest == s.digest:
		return tables.Answer{}, true
	}
	return tables.Answer{Content: &tables.Content{Digest: s.digest, Files: s.files}}, true
}

func (s *shelf) Forget(types.NamespacedName) {}

func (s *shelf) Done() <-chan event.GenericEvent { return make(chan event.GenericEvent) }
