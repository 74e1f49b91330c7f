package upgrade

import (
	_ "embed" // for the script
	"errors"
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// ComponentToolbox is the label app and the container of the chart's toolbox.
const ComponentToolbox = layout.Toolbox

// The kubelet expands $(NAME) and $$ in variables, so the script has no dollar sign.
//
//go:embed backup.rb
var backupScript string

// backupShell goes around the chart's own command line, which sets up the credentials and passes
// the CronJob's arguments, and makes it call backupScript. Its last line is for a command line that
// hides the exit code.
const backupShell = `report=$1 own=("${@:2}")
backup-utility() { exec ruby -e "$PORTCULLIS_BACKUP_SCRIPT" -- "$report" $# "$@" "${own[@]}"; }
%s
grep -qs '^complete ' "$report"`

const (
	scriptVariable = "PORTCULLIS_BACKUP_SCRIPT"
	// removedVariable has the hostnames of a store that the hop removes. Only the pod can compare
	// them with what Secrets say.
	removedVariable = "PORTCULLIS_REMOVED_STORE"
	// optionsVariable has the options with a value that the script knows the effect of. Only the
	// pod sees those of the CronJob.
	optionsVariable = "PORTCULLIS_BACKUP_OPTIONS"
)

// Backup says how the backup before an upgrade is made.
type Backup struct {
	Preparation
	// Args are passed to backup-utility, after those of the CronJob.
	Args []string
	// CronJob is the live backup CronJob of the release, nil for none.
	CronJob *unstructured.Unstructured
	// Next are the objects of the hop's chart, nil where they are not known.
	Next []*unstructured.Unstructured
	// Running are the live workloads and Services of the release, and the ConfigMaps of its toolbox.
	Running []*unstructured.Unstructured
}

// Job returns a Job that runs backup-utility in a copy of the pod of the CronJob, or else of the
// toolbox. Both are the live ones: a backup has to be made by the version that runs. The error says
// why no backup can be made that outlasts the hop, and what to do.
func (b Backup) Job(toolbox *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if problems := CheckBackupArgs(b.Args); len(problems) > 0 {
		first := problems[0]
		return nil, fmt.Errorf("spec.upgrade.backup.extraArgs[%d]: %s; %s", first.Index, first.Message, first.Remedy)
	}

	held, err := templateOf(toolbox)
	if err != nil {
		return nil, err
	}

	pod, main, command, err := b.podFrom(toolbox)
	if err != nil {
		return nil, fmt.Errorf("no backup can be made with the running chart: %w; %s", err, OwnBackupRemedy)
	}

	endsWithoutMinIO := b.Next != nil && !hasMinIO(b.Next)
	if endsWithoutMinIO && needsS3Config(pod.Spec, *main) && !usesOtherTool(*main, b.Args) {
		return nil, errors.New(
			"the running toolbox has no backup storage that outlasts the upgrade; " + StorageFirstRemedy,
		)
	}
	if server := RemovedServer(b.Running, b.Next, endpointHost(*main, b.Args)); server != "" {
		return nil, errors.New("the backup goes to " + server + ", which the upgrade removes; " + EndpointRemedy)
	}

	main.Name = ComponentToolbox
	main.Args = append(
		[]string{"/bin/bash", "-c", fmt.Sprintf(backupShell, command), "backup", corev1.TerminationMessagePathDefault},
		b.Args...)
	if len(main.Command) > 0 { // The chart does without the image's entry point.
		main.Command, main.Args = main.Args[:1], main.Args[1:]
	}

	main.Env = append(main.Env, corev1.EnvVar{
		Name:  scriptVariable,
		Value: backupScript,
	}) // The image logs its arguments.
	main.Env = append(main.Env, corev1.EnvVar{Name: optionsVariable, Value: strings.Join(optionsWithValue(), " ")})
	main.Env = append(main.Env, removedEnv(b.Running, b.Next)...)
	reports(pod, main)
	selector, _, _ := unstructured.NestedStringMap(toolbox.Object, "spec", "selector", "matchLabels")
	placeByClaims(pod, held, selector)
	return encode(b.job(v2alpha1.UpgradeBackup, toolbox, pod))
}

// VerifiesArchive reports whether a backup Job checks that its archive has arrived. Those of earlier operators do not.
func VerifiesArchive(job *unstructured.Unstructured) bool {
	pod, err := templateOf(job)
	return err == nil && slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == scriptVariable })
	})
}

// HasBackupArgs reports whether a backup Job was created with these Backup.Args.
func HasBackupArgs(job *unstructured.Unstructured, args []string) bool {
	pod, err := templateOf(job)
	if err != nil {
		return false
	}

	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		report := slices.Index(c.Args, corev1.TerminationMessagePathDefault)

		return report >= 0 && slices.Equal(c.Args[report+1:], args)
	})
}

// podFrom returns the pod to back up in, its main container, and the chart's command line that
// calls backup-utility there.
func (b Backup) podFrom(
	toolbox *unstructured.Unstructured,
) (*corev1.PodTemplateSpec, *corev1.Container, string, error) {
	if b.CronJob != nil && layout.IsBackupCronJob(b.CronJob) {
		pod, err := templateOf(b.CronJob)
		if err != nil {
			return nil, nil, "", err
		}
		deadline, found, _ := unstructured.NestedInt64(
			b.CronJob.Object,
			"spec",
			"jobTemplate",
			"spec",
			"activeDeadlineSeconds",
		)
		if found {
			pod.Spec.ActiveDeadlineSeconds = &deadline // That of a Job would delete the pod with its log.
		}
		main := &pod.Spec.Containers[len(pod.Spec.Containers)-1]
		return pod, main, commandLine(*main), nil
	}

	pod, main, err := podOf(toolbox, ComponentToolbox)
	if err != nil {
		return nil, nil, "", err
	}

	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
	command, err := layout.BackupScript(slices.Concat(main.Command, main.Args))
	return pod, main, command, err
}

// commandLine returns the text that a container gives to its shell.
func commandLine(c corev1.Container) string { return layout.Script(slices.Concat(c.Command, c.Args)) }

// backupArgs returns the arguments that backup-utility gets: those in the command line of a container, then the user's.
func backupArgs(main corev1.Container, args []string) []string {
	own, _ := layout.BackupArgs(commandLine(main))
	return slices.Concat(own, args)
}

// placeByClaims adds to the affinity of a pod with a claim, which as a rule only one node can
// mount. With a claim of the toolbox it runs beside it. With one of the CronJob it avoids the pods
// of that, since two backups in one directory delete each other's files.
func placeByClaims(pod, toolbox *corev1.PodTemplateSpec, selector map[string]string) {
	claims := claimsOf(pod)
	if len(claims) == 0 {
		return
	}
	if pod.Spec.Affinity == nil {
		pod.Spec.Affinity = &corev1.Affinity{}
	}

	affinity := pod.Spec.Affinity
	term := corev1.PodAffinityTerm{
		LabelSelector: &metav1.LabelSelector{MatchLabels: selector},
		TopologyKey:   corev1.LabelHostname,
	}
	if slices.ContainsFunc(claimsOf(toolbox), func(name string) bool { return slices.Contains(claims, name) }) {
		if affinity.PodAffinity == nil {
			affinity.PodAffinity = &corev1.PodAffinity{}
		}
		required := &affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
		*required = append(*required, term)
		if affinity.PodAntiAffinity != nil { // The chart's hard anti-affinity keeps toolbox pods apart.
			affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution = nil
		}
		return
	}
	if affinity.PodAntiAffinity == nil {
		affinity.PodAntiAffinity = &corev1.PodAntiAffinity{}
	}

	term.LabelSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{
		Key:      batchv1.JobNameLabel,
		Operator: metav1.LabelSelectorOpExists,
	}}
	required := &affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	*required = append(*required, term)
}

func claimsOf(pod *corev1.PodTemplateSpec) []string {
	var names []string
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}
