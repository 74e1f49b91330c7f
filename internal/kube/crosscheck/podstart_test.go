package crosscheck_test

import "testing"

func TestRootContainerIsCheckedAgainstRunAsNonRoot(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports user 0 in a pod that forbids root",
			objects: []string{
				webDeployment(extra{
					pod:       "securityContext: {runAsNonRoot: true}",
					container: "securityContext: {runAsUser: 0}",
				}),
			},
			wantProblem: "RunsAsRoot",
		},
		{
			name: "accepts user 0 if the container overrides the pod",
			objects: []string{
				webDeployment(extra{
					pod:       "securityContext: {runAsNonRoot: true}",
					container: "securityContext: {runAsUser: 0, runAsNonRoot: false}",
				}),
			},
		},
	})
}

// A rolling update starts the new pod while the old pod still holds the volume.
func TestRolloutIsBlockedByAClaimThatTwoPodsCannotShare(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports ReadWriteOnce on block storage",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce], storageClassName: longhorn"),
			},
			wantProblem: "RolloutBlocked",
		},
		{
			name: "accepts ReadWriteOnce on unknown storage",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce]"),
			},
		},
		{
			name: "accepts ReadWriteOnce on a file share",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce], storageClassName: managed-nfs"),
			},
		},
		{
			name: "reports ReadWriteOnce if the default class is block storage",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce]"),
				object(
					"storage.k8s.io/v1/StorageClass",
					"a, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}",
					"provisioner: ebs.csi.aws.com",
				),
			},
			wantProblem: "RolloutBlocked",
		},
		{
			name: "reports two replicas with ReadWriteOncePod",
			objects: []string{
				webDeployment(extra{spec: "replicas: 2, strategy: {type: Recreate}", pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOncePod]"),
			},
			wantProblem: "only one of the 2 pods",
		},
		{
			name: "accepts one recreated replica with ReadWriteOncePod",
			objects: []string{
				webDeployment(extra{spec: "strategy: {type: Recreate}", pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOncePod]"),
			},
		},
		{
			name: "accepts a rollout that stops the old pod first",
			objects: []string{
				webDeployment(extra{spec: "strategy: {rollingUpdate: {maxUnavailable: 1}}", pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce], storageClassName: longhorn"),
			},
		},
		{
			name: "accepts ReadWriteOnce on a local volume",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOnce], storageClassName: local-path"),
			},
		},
		{
			name: "reports ReadWriteOncePod on a local volume",
			objects: []string{
				webDeployment(extra{pod: dataVolume}),
				dataClaim("accessModes: [ReadWriteOncePod], storageClassName: local-path"),
			},
			wantProblem: "RolloutBlocked",
		},
	})
}

func TestResourcesAreCheckedAgainstQuotasAndLimitRanges(t *testing.T) {
	const requests600mCPU = "resources: {requests: {cpu: 600m}}"

	runProblemCases(t, []problemCase{
		{
			name: "accepts a limit in place of the request that a quota needs",
			objects: []string{
				webDeployment(extra{container: "resources: {limits: {cpu: 1}}"}),
				quota("requests.cpu: 2"),
			},
		},
		{
			name: "reports an init container without the request that a quota needs",
			objects: []string{
				webDeployment(extra{pod: "initContainers: [{name: i}]", container: requests600mCPU}),
				quota("cpu: 2"),
			},
			wantProblem: "initContainers[0].resources: sets no requests.cpu",
		},
		{
			name: "reports replicas that exceed the quota together",
			objects: []string{
				webDeployment(extra{spec: "replicas: 4", container: requests600mCPU}),
				quota("requests.cpu: 2"),
			},
			wantProblem: "needs 2400m of requests.cpu",
		},
		{
			name:        "reports more Secrets than the quota allows",
			objects:     []string{secret("a"), secret("b"), quota("secrets: 1")},
			wantProblem: "spec.hard.secrets: is 1",
		},
		{
			name: "reports a limit above the maximum",
			objects: []string{
				webDeployment(extra{container: "resources: {limits: {cpu: 2}}"}),
				limitRange("type: Container, max: {cpu: 1}"),
			},
			wantProblem: "above the maximum 1",
		},
		{
			name: "reports a request above the default limit",
			objects: []string{
				webDeployment(extra{container: requests600mCPU}),
				limitRange("type: Container, default: {cpu: 500m}"),
			},
			wantProblem: "above the default limit 500m",
		},
		{
			name: "reports a claim above the maximum",
			objects: []string{
				dataClaim("resources: {requests: {storage: 2Gi}}"),
				limitRange("type: PersistentVolumeClaim, max: {storage: 1Gi}"),
			},
			wantProblem: "the claim is refused",
		},
		{
			name: "ignores a quantity with a huge exponent",
			objects: []string{
				webDeployment(extra{container: "resources: {limits: {cpu: '1e999999999'}}"}),
				limitRange("type: Container, max: {cpu: 1}"),
			},
		},
	})
}

// quota returns a ResourceQuota with the given entries of spec.hard.
func quota(hard string) string { return object("v1/ResourceQuota", "team", "spec: {hard: {"+hard+"}}") }

// limitRange returns a LimitRange with one item in spec.limits.
func limitRange(item string) string {
	return object("v1/LimitRange", "team", "spec: {limits: [{"+item+"}]}")
}
