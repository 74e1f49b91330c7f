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

// ComponentToolbox is both the "app" label and the container name of the chart's toolbox.
const ComponentToolbox = layout.Toolbox

// backupScript runs GitLab's backup-utility, verifies the archive and writes a report.
// It must contain no dollar sign, because the kubelet expands $(NAME) and $$ in environment variables.
//
//go:embed backup.rb
var backupScript string

// backupShell wraps the chart's own command line (%s), which sets up credentials and calls backup-utility.
// A shell function redirects that call to backupScript. The arguments are the report's path and Backup.Args.
// The last line takes the result from the report, in case the chart's command line hides the exit code.
const backupShell = `report=$1 own=("${@:2}")
backup-utility() { exec ruby -e "$PORTCULLIS_BACKUP_SCRIPT" -- "$report" $# "$@" "${own[@]}"; }
%s
grep -qs '^complete ' "$report"`

const (
	// envBackupScript carries backupScript. It is not passed as an argument, because the image logs its arguments.
	envBackupScript = "PORTCULLIS_BACKUP_SCRIPT"
	// envBackupOptions lists the known options that take a value. The script needs the list to detect unknown options,
	// because only the pod sees the final arguments of the CronJob.
	envBackupOptions = "PORTCULLIS_BACKUP_OPTIONS"
)

// Backup builds the Job that backs up GitLab before an upgrade.
type Backup struct {
	Preparation
	// Args are passed to backup-utility, after the CronJob's arguments.
	Args []string
	// CronJob is the live backup CronJob of the release, or nil.
	CronJob *unstructured.Unstructured
	// Next are the rendered objects of the next chart version, or nil if they are not known.
	Next []*unstructured.Unstructured
	// Running are the live workloads and Services of the release, and the ConfigMaps of its toolbox.
	Running []*unstructured.Unstructured
}

// Job returns a Job that runs backup-utility in a copy of the pod of the backup CronJob, or else of the toolbox.
// It copies live objects, because the running version has to make the backup.
// If no backup can be made that outlasts the upgrade, the error tells the user why and how to fix it.
func (b Backup) Job(toolbox *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if problems := CheckBackupArgs(b.Args); len(problems) > 0 {
		first := problems[0]
		return nil, fmt.Errorf("spec.upgrade.backup.extraArgs[%d]: %s; %s", first.Index, first.Message, first.Remedy)
	}

	toolboxTemplate, err := templateOf(toolbox)
	if err != nil {
		return nil, err
	}

	pod, err := newBackupPod(toolbox, b.CronJob)
	if err != nil {
		return nil, fmt.Errorf("no backup can be made with the running chart: %w; %s", err, OwnBackupRemedy)
	}
	if err := b.checkStorage(pod); err != nil {
		return nil, err
	}

	b.injectScript(pod)
	setReportingContainer(pod.template, pod.main)

	toolboxLabels, _, _ := unstructured.NestedStringMap(toolbox.Object, "spec", "selector", "matchLabels")
	addClaimAffinity(pod.template, toolboxTemplate, toolboxLabels)

	return encodeJob(b.newJob(v2alpha1.UpgradeBackup, toolbox, pod.template))
}

// checkStorage returns an error if the backup would have no store that still exists after the upgrade.
func (b Backup) checkStorage(pod backupPod) error {
	endsWithoutMinIO := b.Next != nil && !hasMinIO(b.Next)
	if endsWithoutMinIO && pod.needsS3Config() && !pod.bypassesS3Config(b.Args) {
		return errors.New("the running toolbox has no backup storage that outlasts the upgrade; " + StorageFirstRemedy)
	}

	if server := RemovedServer(b.Running, b.Next, pod.endpointHost(b.Args)); server != "" {
		return errors.New("the backup goes to " + server + ", which the upgrade removes; " + EndpointRemedy)
	}
	return nil
}

// injectScript makes the main container run backupScript in place of backup-utility.
func (b Backup) injectScript(pod backupPod) {
	main := pod.main
	main.Name = ComponentToolbox

	shellScript := fmt.Sprintf(backupShell, pod.command)
	main.Args = append([]string{"/bin/bash", "-c", shellScript, "backup", reportPath}, b.Args...)
	if len(main.Command) > 0 { // The chart overrides the image's entry point, so the backup does too.
		main.Command = main.Args[:1]
		main.Args = main.Args[1:]
	}

	main.Env = append(main.Env,
		corev1.EnvVar{Name: envBackupScript, Value: backupScript},
		corev1.EnvVar{Name: envBackupOptions, Value: strings.Join(optionsWithValue(), " ")},
	)
	main.Env = append(main.Env, removedHostsEnv(b.Running, b.Next)...)
}

// VerifiesArchive reports whether a backup Job checks that its archive has arrived. Jobs of older operators do not.
func VerifiesArchive(job *unstructured.Unstructured) bool {
	pod, err := templateOf(job)
	if err != nil {
		return false
	}

	for _, container := range pod.Spec.Containers {
		if slices.ContainsFunc(container.Env, func(env corev1.EnvVar) bool { return env.Name == envBackupScript }) {
			return true
		}
	}
	return false
}

// HasBackupArgs reports whether a backup Job was created with the given Backup.Args.
func HasBackupArgs(job *unstructured.Unstructured, args []string) bool {
	pod, err := templateOf(job)
	if err != nil {
		return false
	}

	return slices.ContainsFunc(pod.Spec.Containers, func(container corev1.Container) bool {
		// The user's arguments follow the path of the report.
		i := slices.Index(container.Args, reportPath)
		return i >= 0 && slices.Equal(container.Args[i+1:], args)
	})
}

// backupPod is a copy of a pod of the chart in which a backup can run.
type backupPod struct {
	template *corev1.PodTemplateSpec
	// main points to the container of the template that makes the backup.
	main *corev1.Container
	// command is the shell command line that sets up credentials and calls backup-utility.
	command string
}

// newBackupPod copies the pod of the backup CronJob or, if there is no such CronJob, the pod of the toolbox.
func newBackupPod(toolbox, cronJob *unstructured.Unstructured) (backupPod, error) {
	if cronJob != nil && layout.IsBackupCronJob(cronJob) {
		return copyCronJobPod(cronJob)
	}

	template, main, err := templateWithContainer(toolbox, ComponentToolbox)
	if err != nil {
		return backupPod{}, err
	}
	metav1.SetMetaDataAnnotation(&template.ObjectMeta, "cluster-autoscaler.kubernetes.io/safe-to-evict", "false")

	command, err := layout.BackupScript(slices.Concat(main.Command, main.Args))
	if err != nil {
		return backupPod{}, err
	}
	return backupPod{template: template, main: main, command: command}, nil
}

func copyCronJobPod(cronJob *unstructured.Unstructured) (backupPod, error) {
	template, err := templateOf(cronJob)
	if err != nil {
		return backupPod{}, err
	}

	// The deadline moves to the pod, because a Job that reaches its deadline deletes the pod and its log.
	deadlinePath := []string{"spec", "jobTemplate", "spec", "activeDeadlineSeconds"}
	if deadline, found, _ := unstructured.NestedInt64(cronJob.Object, deadlinePath...); found {
		template.Spec.ActiveDeadlineSeconds = &deadline
	}

	// The chart puts the main container last.
	main := &template.Spec.Containers[len(template.Spec.Containers)-1]
	return backupPod{template: template, main: main, command: commandLine(main)}, nil
}

// commandLine returns the script that a container passes to its shell.
func commandLine(container *corev1.Container) string {
	return layout.Script(slices.Concat(container.Command, container.Args))
}

// addClaimAffinity constrains the node of a backup pod with a PersistentVolumeClaim.
// Usually only one node can mount the claim, which belongs either to the toolbox or to the backup CronJob.
func addClaimAffinity(pod, toolbox *corev1.PodTemplateSpec, toolboxLabels map[string]string) {
	claims := claimNames(pod)
	if len(claims) == 0 {
		return
	}
	if pod.Spec.Affinity == nil {
		pod.Spec.Affinity = &corev1.Affinity{}
	}

	for _, toolboxClaim := range claimNames(toolbox) {
		if slices.Contains(claims, toolboxClaim) {
			requireToolboxNode(pod.Spec.Affinity, toolboxLabels)
			return
		}
	}
	avoidScheduledBackups(pod.Spec.Affinity, toolboxLabels)
}

// requireToolboxNode schedules a pod on a node that runs the toolbox.
func requireToolboxNode(affinity *corev1.Affinity, toolboxLabels map[string]string) {
	if affinity.PodAffinity == nil {
		affinity.PodAffinity = &corev1.PodAffinity{}
	}

	required := &affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	*required = append(*required, corev1.PodAffinityTerm{
		LabelSelector: &metav1.LabelSelector{MatchLabels: toolboxLabels},
		TopologyKey:   corev1.LabelHostname,
	})

	// The chart's hard anti-affinity keeps toolbox pods apart, which would contradict the new term.
	if affinity.PodAntiAffinity != nil {
		affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution = nil
	}
}

// avoidScheduledBackups keeps a pod away from the pods of the backup CronJob,
// because two backups in one directory delete each other's files.
func avoidScheduledBackups(affinity *corev1.Affinity, toolboxLabels map[string]string) {
	if affinity.PodAntiAffinity == nil {
		affinity.PodAntiAffinity = &corev1.PodAntiAffinity{}
	}

	belongsToJob := metav1.LabelSelectorRequirement{Key: batchv1.JobNameLabel, Operator: metav1.LabelSelectorOpExists}
	required := &affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	*required = append(*required, corev1.PodAffinityTerm{
		LabelSelector: &metav1.LabelSelector{
			MatchLabels:      toolboxLabels,
			MatchExpressions: []metav1.LabelSelectorRequirement{belongsToJob},
		},
		TopologyKey: corev1.LabelHostname,
	})
}

func claimNames(pod *corev1.PodTemplateSpec) []string {
	var names []string
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim != nil {
			names = append(names, volume.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}
