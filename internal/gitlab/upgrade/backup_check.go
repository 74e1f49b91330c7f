package upgrade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// Advice that admission and the status share.
const (
	// StorageFirstRemedy is for a running release without lasting backup storage.
	StorageFirstRemedy = "set gitlab.toolbox.backups.objectStorage.config with the running version first, and change the version once that is applied"
	// EndpointRemedy is for an endpoint of awscli that names a server which the upgrade removes.
	EndpointRemedy = "set --aws-s3-endpoint-url in spec.upgrade.backup.extraArgs to a store that outlasts the upgrade"
	// OwnBackupRemedy is for a toolbox that the operator does not understand.
	OwnBackupRemedy = "update the operator, or make the backup yourself and set spec.upgrade.backup.enabled to false"
)

// ArgProblem is an argument with which backup-utility makes no backup.
type ArgProblem struct {
	Index int
	// Key identifies the problem in stored digests, whatever its wording.
	Key string
	// Message says what is wrong. It repeats no value.
	Message string
	// Remedy says what to do.
	Remedy string
}

// optionsWithValue are the known options of backup-utility that take a value.
func optionsWithValue() []string {
	return []string{
		"--skip",
		"--backend",
		"--s3tool",
		"--s3config",
		"--storage-class",
		"--maximum-backups",
		"-t",
		"--timestamp",
		"-f",
		"--file",
		"--aws-kms-key-id",
		"--aws-s3-endpoint-url",
		"--aws-region",
	}
}

// CheckBackupArgs finds the arguments that keep backup-utility from making a backup. Unknown
// options pass, since newer images add some, and leave the backup not verified.
func CheckBackupArgs(args []string) []ArgProblem {
	var problems []ArgProblem
	withValue := optionsWithValue()
	mayBeValue := false
	for i := 0; i < len(args); i++ {
		var problem ArgProblem
		arg := args[i]
		unknown := false

		switch {
		case slices.Contains([]string{"--cleanup", "--help", "-h"}, arg):
			problem = ArgProblem{
				Key:     fmt.Sprintf(keyNoBackup, arg),
				Message: fmt.Sprintf("with %s, backup-utility makes no backup", arg),
				Remedy:  "remove it",
			}
		case arg == "--restore":
			problem = ArgProblem{
				Key:     keyRestore,
				Message: "with --restore, backup-utility overwrites the instance and makes no backup",
				Remedy:  "remove it",
			}
		case slices.Contains(withValue, arg) && i+1 == len(args):
			problem = ArgProblem{
				Key:     fmt.Sprintf(keyNoValue, arg),
				Message: arg + " has no value",
				Remedy:  "add it as the next item",
			}
		case slices.Contains(withValue, arg):
			i++
			problem = checkBackupOption(arg, args[i])
		case !strings.HasPrefix(arg, "-"):
			if !mayBeValue {
				problem = ArgProblem{
					Key:     keyNotAnOption,
					Message: "backup-utility refuses an argument that is not an option",
					Remedy:  "repeat the option before each value",
				}
			}
		case strings.ContainsAny(arg, " \t="):
			problem = ArgProblem{
				Key:     keyJoinedValue,
				Message: "backup-utility refuses an option and its value in one argument",
				Remedy:  "write them as two items",
			}
		default:
			unknown = arg != "--rsyncable"
		}

		mayBeValue = unknown
		if problem.Key != "" {
			problem.Index = i
			problems = append(problems, problem)
		}
	}

	return problems
}

func checkBackupOption(option, value string) ArgProblem {
	switch option {
	case "--skip":
		if slices.Contains(strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' }), "db") {
			return ArgProblem{
				Key:     keySkipsDatabase,
				Message: "a backup without the database cannot undo a migration",
				Remedy:  "remove --skip db, or set spec.upgrade.backup.enabled to false",
			}
		}
	case "--s3tool":
		if value != "s3cmd" && value != "awscli" {
			return ArgProblem{
				Key:     keyS3Tool,
				Message: "backup-utility uploads nothing with this --s3tool",
				Remedy:  "use s3cmd or awscli",
			}
		}
	case "--backend":
		if !slices.Contains([]string{"s3", "gcs", "azure"}, value) {
			return ArgProblem{
				Key:     keyBackend,
				Message: "backup-utility uploads nothing with this --backend",
				Remedy:  "use s3, gcs or azure",
			}
		}
	case "--maximum-backups":
		if n, err := strconv.Atoi(value); err != nil || n < 1 {
			return ArgProblem{
				Key:     keyMaximumBackups,
				Message: "--maximum-backups keeps no backup",
				Remedy:  "use a number from 1",
			}
		}
	}

	return ArgProblem{}
}

// BackupSetup is what the objects of a release say about a backup made in it.
type BackupSetup struct {
	// NotUnderstood says that no Job can be made of the toolbox.
	NotUnderstood bool
	// NoStorage says that it has nowhere to go, and Bundled that it goes to the MinIO of the release.
	NoStorage, Bundled bool
	// Endpoint is the host that awscli is sent to, or empty.
	Endpoint string
	// HasMinIO says that the release has that MinIO, whether or not backups go there.
	HasMinIO bool
	// LeftOut names the components whose databases it could include, but has no credentials for: registry, openbao.
	LeftOut []string
}

// BackupSetupOf looks at the rendered objects of a release. Args are those of spec.upgrade.backup.
func BackupSetupOf(objects []*unstructured.Unstructured, args []string) BackupSetup {
	setup := BackupSetup{HasMinIO: hasMinIO(objects)}
	at := slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Deployment" && o.GetLabels()[labelComponent] == ComponentToolbox
	})
	if at < 0 {
		return setup
	}

	toolbox := objects[at]
	var backup Backup
	at = slices.IndexFunc(objects, layout.IsBackupCronJob)
	if at >= 0 {
		backup.CronJob = objects[at]
	}

	pod, main, command, err := backup.podFrom(toolbox)
	if err != nil {
		setup.NotUnderstood = true
		return setup
	}
	if needsS3Config(pod.Spec, *main) {
		// Before chart 10 the init container writes a file for MinIO, also without MinIO. Up to 10.3 the copy then fails, whatever the tool.
		other := usesOtherTool(*main, args)
		written := configHas(objects, layout.ConfigureScript, "host_base")
		copyFails := !written &&
			slices.Contains(layout.RequiredFiles(command), layout.SecretsFolder+layout.S3cmdSettings)
		setup.Bundled = setup.HasMinIO && !other
		setup.NoStorage = !setup.HasMinIO && (!other || copyFails)
	}

	setup.Endpoint = endpointHost(*main, args)
	words := strings.FieldsFunc(strings.Join(backupArgs(*main, args), " "), func(r rune) bool {
		return r == ' ' || r == ','
	})
	databases := otherDatabases(objects)
	for _, component := range []string{"registry", "openbao"} {
		prefix := strings.ToUpper(component) + "_DATABASE_"
		_, used := databases[component]
		if used && configHas(objects, "db-connection.env", prefix+"HOST") &&
			!configHas(objects, "backup-user", prefix+"USER") &&
			!slices.Contains(words, component) {
			setup.LeftOut = append(setup.LeftOut, component)
		}
	}

	return setup
}

// configHas reports whether a ConfigMap has a file that contains a text.
func configHas(objects []*unstructured.Unstructured, file, text string) bool {
	return slices.ContainsFunc(objects, func(o *unstructured.Unstructured) bool {
		content, _, _ := unstructured.NestedString(o.Object, "data", file)
		return o.GetKind() == "ConfigMap" && strings.Contains(content, text)
	})
}

// needsS3Config reports whether a pod copies the configuration of s3cmd, while no volume or
// container of the user provides one.
func needsS3Config(pod corev1.PodSpec, main corev1.Container) bool {
	const file = layout.S3cmdSettings
	if !strings.Contains(commandLine(main), layout.SecretsFolder+file) ||
		slices.ContainsFunc(secretFiles(pod), layout.SecretFile.IsS3cmdSettings) {
		return false
	}
	for _, c := range slices.Concat(pod.InitContainers, []corev1.Container{{VolumeMounts: main.VolumeMounts}}) {
		mounts := slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
			return strings.HasSuffix(m.MountPath, file) ||
				strings.HasSuffix(strings.TrimSuffix(m.MountPath, "/"), "/objectstorage")
		})
		if mounts || strings.Contains(strings.Join(slices.Concat(c.Command, c.Args), " "), file) {
			return false
		}
	}
	return true
}

// usesOtherTool reports whether backup-utility is told not to use that configuration.
func usesOtherTool(main corev1.Container, args []string) bool {
	words := backupArgs(main, args)
	return slices.ContainsFunc(words, func(word string) bool {
		return slices.Contains([]string{"awscli", "--s3config", "gcs", "azure"}, word)
	}) ||
		slices.ContainsFunc(main.Env, func(e corev1.EnvVar) bool { return e.Name == "S3_TOOL" && e.Value != "s3cmd" })
}
