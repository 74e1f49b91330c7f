package operator

import (
	"context"
	"fmt"
	"strings"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"
	eventsclient "k8s.io/client-go/kubernetes/typed/events/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/recorder"
)

// noteSeparator stands between the action and the note of an event, while the event is in the broadcaster.
const noteSeparator = "\n"

// distinctEvents is a manager whose recorders send events with different notes as different events.
//
// client-go counts an event as a repetition if its type, reason, action and objects equal those of a recent event, and
// drops its note. So the recorders append the note to the action, and the sink removes it again.
type distinctEvents struct {
	manager.Manager
	broadcaster events.EventBroadcaster
}

// withDistinctEvents wraps a manager in distinctEvents. Events are sent until stop is called, also after ctx has ended.
func withDistinctEvents(ctx context.Context, mgr manager.Manager) (wrapped manager.Manager, stop func(), err error) {
	client, err := eventsclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, nil, fmt.Errorf("build a client for events: %w", err)
	}

	broadcaster := events.NewBroadcaster(noteRemovingSink{&events.EventSinkImpl{Interface: client}})
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop = func() {
		broadcaster.Shutdown()
		cancel()
	}

	if err := broadcaster.StartRecordingToSinkWithContext(ctx); err != nil {
		stop()
		return nil, nil, fmt.Errorf("start sending events: %w", err)
	}

	// The logging ends with the broadcaster.
	if _, err := broadcaster.StartLogging(mgr.GetLogger().WithName("events").V(1)); err != nil {
		stop()
		return nil, nil, fmt.Errorf("start logging events: %w", err)
	}
	return distinctEvents{Manager: mgr, broadcaster: broadcaster}, stop, nil
}

// GetEventRecorder returns the recorder of a controller.
func (m distinctEvents) GetEventRecorder(name string) recorder.EventRecorder {
	// client-go's recorder has this method, although the interface that NewRecorder returns does not list it.
	next := m.broadcaster.NewRecorder(m.GetScheme(), name).(events.AnnotatedEventRecorder)
	return noteAppendingRecorder{next: next}
}

// noteAppendingRecorder appends the note of each event to its action.
type noteAppendingRecorder struct {
	next events.AnnotatedEventRecorder
}

// Eventf implements events.EventRecorder.
func (r noteAppendingRecorder) Eventf(
	regarding, related runtime.Object,
	eventType, reason, action, format string,
	args ...any,
) {
	r.AnnotatedEventf(regarding, related, nil, eventType, reason, action, format, args...)
}

// AnnotatedEventf implements events.AnnotatedEventRecorder.
func (r noteAppendingRecorder) AnnotatedEventf(
	regarding, related runtime.Object,
	annotations map[string]string,
	eventType, reason, action, format string,
	args ...any,
) {
	note := fmt.Sprintf(format, args...)
	r.next.AnnotatedEventf(regarding, related, annotations, eventType, reason, action+noteSeparator+note, "%s", note)
}

// noteRemovingSink restores the action of each event that it creates. A patch only changes the count of a series.
type noteRemovingSink struct {
	events.EventSink
}

// Create implements events.EventSink.
func (s noteRemovingSink) Create(ctx context.Context, event *eventsv1.Event) (*eventsv1.Event, error) {
	event = event.DeepCopy()
	event.Action, _, _ = strings.Cut(event.Action, noteSeparator)

	//nolint:wrapcheck // The broadcaster decides by the error's type whether to retry.
	return s.EventSink.Create(ctx, event)
}
