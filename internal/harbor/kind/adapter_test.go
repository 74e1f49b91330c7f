package kind

import (
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func dial(t *testing.T, h *fakeharbor.Harbor) *harborclient.Client {
	t.Helper()
	c, err := harborclient.New(harborclient.Options{BaseURL: h.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// settle does what a pass does for an object with this id, or an empty one, and expects that a second pass would write nothing.
func settle[P lifecycle.Managed, R any](t *testing.T, a lifecycle.Adapter[P, R], id string, want R) (string, R) {
	t.Helper()
	id, live, err := a.Find(t.Context(), id, want)
	if harborclient.Is(err, harborclient.NotFound) {
		if id, err = a.Create(t.Context(), want); err == nil {
			_, live, err = a.Find(t.Context(), id, want)
		}
	}
	if err == nil && !same(a, live, want) {
		if err = a.Update(t.Context(), id, live, want); err == nil {
			_, live, err = a.Find(t.Context(), id, want)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	if !same(a, live, want) {
		t.Fatalf("a second pass would write again:\nHarbor has %+v\nwanted is  %+v", live, want)
	}
	return id, live
}

// fails expects an error of a class.
func fails(t *testing.T, err error, class harborclient.Class) {
	t.Helper()
	if !harborclient.Is(err, class) {
		t.Fatalf("got %v, wanted an error of class %d", err, class)
	}
}

// rowOf is a row of the table with its types.
func rowOf[P lifecycle.Managed, R any](t *testing.T, row lifecycle.Registrable) lifecycle.Kind[P, R] {
	t.Helper()
	kind, ok := row.(lifecycle.Kind[P, R])
	if !ok {
		t.Fatalf("%s has other types", row.KindName())
	}
	return kind
}

// adapterOf speaks with a simulated Harbor.
func adapterOf[P lifecycle.Managed, R any](t *testing.T, row lifecycle.Registrable, h *fakeharbor.Harbor) lifecycle.Adapter[P, R] {
	t.Helper()
	return rowOf[P, R](t, row).Adapter(dial(t, h))
}

func same[P lifecycle.Managed, R any](a lifecycle.Adapter[P, R], live, want R) bool {
	return len(a.Diff(live, want)) == 0
}
