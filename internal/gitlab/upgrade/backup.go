package upgrade

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// ComponentToolbox is the label app and the container of the chart's toolbox.
const ComponentToolbox = "toolbox"

// Backup says how the backup before an upgrade is made.
type Backup struct {
	Preparation
	// Args are passed to backup-utility.
	Args []string
}

// Job returns a Job that runs backup-utility in a copy of the live toolbox: a backup has to be made by the version that runs.
func (b Backup) Job(toolbox *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	pod, main, err := podOf(toolbox, ComponentToolbox)
	if err != nil {
		return nil, err
	}
	// The toolbox sets up its object storage credentials and then sleeps.
	setup := ""
	if n := len(main.Args); n > 0 {
		if before, _, sleeps := strings.Cut(main.Args[n-1], "while sleep"); sleeps {
			setup = before
		}
	}
	main.Args = append([]string{"/bin/bash", "-c", setup + `exec backup-utility "$@"`, "backup"}, b.Args...)
	if slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }) {
		// The toolbox holds its claim, which as a rule only one node can mount.
		selector, _, _ := unstructured.NestedStringMap(toolbox.Object, "spec", "selector", "matchLabels")
		pod.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
				LabelSelector: &metav1.LabelSelector{MatchLabels: selector}, TopologyKey: corev1.LabelHostname,
			}},
		}}
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
	return encode(b.job(v2alpha1.UpgradeBackup, toolbox, pod))
}
