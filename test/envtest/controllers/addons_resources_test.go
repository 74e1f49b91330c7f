package controllers_test

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// The names of the three resources of a spec, and what the last two make of theirs.
const (
	instanceName = "gitlab"
	siphonName   = "events"
	orbitName    = "graph"

	producer             = "events-siphon-producer-main"
	consumer             = "events-siphon-consumer-clickhouse"
	reconcilerDeployment = "events-siphon-reconciler-clickhouse"
	tablesMap            = "events-siphon-tables"

	webserver  = "graph-orbit-webserver"
	dispatcher = "graph-orbit-dispatcher"
	sdlc       = "graph-orbit-indexer-sdlc"
	code       = "graph-orbit-indexer-code"

	stream = "siphon_stream_main_db"
)

func objectMeta(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name}
}

func staticVersion(version string) v2alpha1.StaticVersion {
	return v2alpha1.StaticVersion{Type: v2alpha1.StaticVersionTypeStatic, Version: version}
}

func referenced(name string) v2alpha1.StaticVersion {
	return v2alpha1.StaticVersion{Type: v2alpha1.StaticVersionTypeStatic, VersionRef: &v2alpha1.VersionReference{
		Kind: v2alpha1.VersionReferenceConfigMap, Name: name, Key: "chart",
	}}
}

func freeForm(values string) *v2alpha1.ChartValues {
	return &v2alpha1.ChartValues{Values: build.Values(values)}
}

// newCore is an instance with ClickHouse, and as small as its chart allows.
func newCore(namespace string) *v2alpha1.GitLabCore {
	return build.GitLabCore(build.WithClickHouse, func(c *v2alpha1.GitLabCore) {
		c.Namespace, c.Spec.Version.Version = namespace, "10.4.0"
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
}

// serving is the status of an instance that serves.
func serving(core *v2alpha1.GitLabCore) {
	core.Status.GitLabVersion, core.Status.Version = "19.4.0", "10.4.0"
	core.Status.Conditions = available(metav1.ConditionTrue, "")
}

// available is what a neighbour says of itself.
func available(status metav1.ConditionStatus, because string) []metav1.Condition {
	now := metav1.NewTime(time.Now().Truncate(time.Second))
	reason := "WorkloadsReady"
	if status != metav1.ConditionTrue {
		reason = "WorkloadsNotReady"
	}
	var out []metav1.Condition
	for _, t := range []string{v2alpha1.ConditionAvailable, v2alpha1.ConditionReady} {
		out = append(out, metav1.Condition{Type: t, Status: status, Reason: reason, Message: because, LastTransitionTime: now})
	}
	return out
}

func newSiphon(namespace string) *v2alpha1.Siphon {
	return build.Siphon(func(s *v2alpha1.Siphon) { s.Namespace = namespace })
}

// publishing is the status of a Siphon that works.
func publishing(siphon *v2alpha1.Siphon) {
	siphon.Status.GitLabVersion, siphon.Status.Version, siphon.Status.StreamName = "19.4.0", "1.18.0", stream
	siphon.Status.Conditions = available(metav1.ConditionTrue, "")
}

func newOrbit(namespace string) *v2alpha1.Orbit {
	return build.Orbit(func(o *v2alpha1.Orbit) { o.Namespace = namespace })
}
