package objectcheck_test

import "testing"

func TestAPIVersionIsCheckedAgainstTheKubernetesVersion(t *testing.T) {
	tests := []struct {
		name   string
		object string
		target target
		want   string // The start of the only problem's line "severity path text\n", or empty for none.
	}{
		{
			name:   "refuses a removed API",
			object: manifest("batch/v1beta1", "CronJob", ""),
			want:   "error apiVersion batch/v1beta1 was removed in Kubernetes 1.25; use batch/v1\n",
		},
		{
			name:   "warns of a removed API if the version is only assumed",
			object: manifest("policy/v1beta1", "PodSecurityPolicy", ""),
			target: target{VersionAssumed: true},
			want:   "warning apiVersion",
		},
		{
			name:   "warns of a deprecated API",
			object: manifest("autoscaling/v2beta2", "HorizontalPodAutoscaler", ""),
			target: target{KubeVersion: "v1.24.1-eks"},
			want: "warning apiVersion autoscaling/v2beta2 is deprecated, " +
				"and is removed in Kubernetes 1.26; use autoscaling/v2\n",
		},
		{
			name:   "accepts a deprecated API whose successor may not be served yet",
			object: manifest("batch/v1beta1", "CronJob", ""),
			target: target{KubeVersion: "1.23.0", VersionAssumed: true},
		},
		{
			name:   "warns of a deprecated API whose successor is long established",
			object: manifest("batch/v1beta1", "CronJob", ""),
			target: target{KubeVersion: "1.24.0", VersionAssumed: true},
			want:   "warning apiVersion batch/v1beta1 is deprecated",
		},
		{
			name:   "refuses an API that is newer than the cluster",
			object: manifest("policy/v1", "PodDisruptionBudget", ""),
			target: target{KubeVersion: "1.20.0"},
			want:   "error apiVersion policy/v1 needs Kubernetes 1.21",
		},
		{
			name:   "refuses a kind in the wrong group and case",
			object: manifest("v1", "deployment", ""),
			want:   `error apiVersion "v1" has no kind deployment; use apiVersion apps/v1 and kind Deployment`,
		},
		{
			name:   "ignores a custom resource with the name of a built-in kind",
			object: manifest("serving.knative.dev/v1", "Service", "spec: 5"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			problems := checkBuiltIn(t, parse(t, tt.object), tt.target)

			expectProblem(t, problems, tt.want)
		})
	}
}
