package sandbox

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// request turns a question back into a request. The chart is not part of it.
func (q question) request() (render.Request, error) {
	req := render.Request{Release: q.Release, Capabilities: q.Capabilities, Limits: q.Limits, Found: map[render.LookupKey]map[string]any{}}
	req.IgnoreRefusals = q.IgnoreRefusals
	if err := json.Unmarshal(q.Values, &req.Values); err != nil {
		return render.Request{}, fmt.Errorf("reading the values: %w", err)
	}
	for _, found := range q.Found {
		var live map[string]any
		if err := utiljson.Unmarshal(found.Object, &live); err != nil {
			return render.Request{}, fmt.Errorf("reading a live object: %w", err)
		}
		req.Found[found.Key] = live
	}
	return req, nil
}

// answerLimit is how many bytes the objects and texts of an answer may have together. The manager holds it beside others.
const answerLimit = 32 << 20

// reply is an answer with the objects of its release, each as JSON. They are sent one by one after it, so that the manager
// never holds a release twice.
type reply struct {
	answer
	objects [][]byte
}

// replyTo puts the result of a render into a reply.
func replyTo(r render.Result, err error) reply {
	if err == nil {
		var out reply
		if out, err = pack(r); err == nil {
			return out
		}
	}
	var failed *render.Error
	if !errors.As(err, &failed) {
		failed = &render.Error{Kind: render.Internal, Text: err.Error()}
	}
	return reply{answer: answer{Failure: &failure{Kind: failed.Kind, Template: failed.Template, Text: failed.Text, NoMapAt: failed.NoMapAt, Paths: failed.Paths}}}
}

// send writes a reply.
func (r reply) send(w io.Writer) error {
	if err := writeFrame(w, r.answer); err != nil {
		return err
	}
	for _, data := range r.objects {
		if err := writeFrame(w, data); err != nil {
			return err
		}
	}
	return nil
}

// pack refuses a release that is too large to be sent, which one within its limits can be only by its texts.
func pack(r render.Result) (reply, error) {
	out := reply{answer: answer{Objects: len(r.Objects), Notes: r.Notes, AppVersion: r.AppVersion, Warnings: r.Warnings, Lookups: r.Lookups}}
	out.Templates = r.Templates
	objects := slices.Clone(r.Objects)
	for _, hook := range r.Hooks {
		objects = append(objects, hook.Object)
		hook.Object = nil
		out.Hooks = append(out.Hooks, hook)
	}
	size := len(r.Notes)
	for _, warning := range r.Warnings {
		size += len(warning.Text)
	}
	for _, u := range objects {
		data, err := packObject(u)
		if err != nil {
			return reply{}, err
		}
		size += len(data)
		out.objects = append(out.objects, data)
	}
	if size > answerLimit {
		return reply{}, &render.Error{Kind: render.Limit, Text: fmt.Sprintf(
			"the rendered release takes %d MiB, and at most %d MiB are allowed", size>>20, answerLimit>>20)}
	}
	return out, nil
}

func packObject(u *unstructured.Unstructured) ([]byte, error) {
	var data bytes.Buffer
	encoder := json.NewEncoder(&data)
	// The manager reads it, no browser: a "<" that takes six bytes would only make the answer larger.
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(u.Object); err != nil {
		return nil, fmt.Errorf("encoding a rendered object: %w", err)
	}
	return data.Bytes(), nil
}

// receive reads the objects that follow an answer and returns the release. Whole numbers become integers, as in a render in
// this process.
func (a answer) receive(from io.Reader) (render.Result, error) {
	if a.Failure != nil {
		return render.Result{}, &render.Error{Kind: a.Failure.Kind, Template: a.Failure.Template, Text: a.Failure.Text, NoMapAt: a.Failure.NoMapAt, Paths: a.Failure.Paths}
	}
	out := render.Result{Hooks: a.Hooks, Notes: a.Notes, AppVersion: a.AppVersion, Warnings: a.Warnings, Lookups: a.Lookups}
	out.Templates = a.Templates
	for i := range a.Objects + len(a.Hooks) {
		var data []byte
		if err := readFrame(from, &data); err != nil {
			return render.Result{}, err
		}
		u := &unstructured.Unstructured{}
		if err := utiljson.Unmarshal(data, &u.Object); err != nil || u.Object == nil {
			return render.Result{}, errNoFrame
		}
		if i < a.Objects {
			out.Objects = append(out.Objects, u)
		} else {
			out.Hooks[i-a.Objects].Object = u
		}
	}
	return out, nil
}
