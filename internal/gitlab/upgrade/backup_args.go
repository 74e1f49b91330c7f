package upgrade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ArgProblem describes an argument that keeps GitLab's backup-utility from making a usable backup.
type ArgProblem struct {
	// Index is the position of the argument in the list.
	Index int
	// Key identifies the problem in stored digests, and stays the same if the message is reworded.
	Key string
	// Message states the problem. It never quotes the value of an option.
	Message string
	// Remedy tells the user how to fix the problem.
	Remedy string
}

// CheckBackupArgs checks the user's extra arguments for the backup before an upgrade.
// For example, it rejects ["--skip", "lfs,db"] and ["--skip=registry"].
// Unknown options pass, because newer images add options. Such a backup is later reported as not verified.
func CheckBackupArgs(args []string) []ArgProblem {
	valueOptions := optionsWithValue()

	var problems []ArgProblem
	afterUnknownOption := false
	for i := 0; i < len(args); i++ {
		arg := args[i]
		takesValue := slices.Contains(valueOptions, arg)
		isOption := strings.HasPrefix(arg, "-")

		var problem *ArgProblem
		switch {
		case takesValue && i == len(args)-1:
			problem = &ArgProblem{
				Key:     fmt.Sprintf(keyNoValue, arg),
				Message: arg + " has no value",
				Remedy:  "add it as the next item",
			}
		case takesValue:
			i++ // The next argument is the value.
			problem = checkOptionValue(arg, args[i])
		case isOption:
			problem = checkFlag(arg)
		case !afterUnknownOption: // After an unknown option, a plain word may be its value.
			problem = &ArgProblem{
				Key:     keyNotAnOption,
				Message: "backup-utility refuses an argument that is not an option",
				Remedy:  "repeat the option before each value",
			}
		}

		if problem != nil {
			problem.Index = i
			problems = append(problems, *problem)
		}

		recognized := takesValue || arg == "--rsyncable" || problem != nil
		afterUnknownOption = isOption && !recognized
	}

	return problems
}

// optionsWithValue returns the known options of backup-utility that take a value.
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

// checkFlag returns the problem with an option that is not known to take a value, or nil.
func checkFlag(flag string) *ArgProblem {
	switch flag {
	case "--cleanup", "--help", "-h":
		return &ArgProblem{
			Key:     fmt.Sprintf(keyNoBackup, flag),
			Message: fmt.Sprintf("with %s, backup-utility makes no backup", flag),
			Remedy:  "remove it",
		}
	case "--restore":
		return &ArgProblem{
			Key:     keyRestore,
			Message: "with --restore, backup-utility overwrites the instance and makes no backup",
			Remedy:  "remove it",
		}
	}

	if strings.ContainsAny(flag, " \t=") {
		return &ArgProblem{
			Key:     keyJoinedValue,
			Message: "backup-utility refuses an option and its value in one argument",
			Remedy:  "write them as two items",
		}
	}
	return nil
}

// checkOptionValue returns the problem with the value of a known option, or nil.
func checkOptionValue(option, value string) *ArgProblem {
	switch option {
	case "--skip":
		if slices.Contains(splitList(value), "db") {
			return &ArgProblem{
				Key:     keySkipsDatabase,
				Message: "a backup without the database cannot undo a migration",
				Remedy:  "remove --skip db, or set spec.upgrade.backup.enabled to false",
			}
		}
	case "--s3tool":
		if value != "s3cmd" && value != "awscli" {
			return &ArgProblem{
				Key:     keyS3Tool,
				Message: "backup-utility uploads nothing with this --s3tool",
				Remedy:  "use s3cmd or awscli",
			}
		}
	case "--backend":
		if !slices.Contains([]string{"s3", "gcs", "azure"}, value) {
			return &ArgProblem{
				Key:     keyBackend,
				Message: "backup-utility uploads nothing with this --backend",
				Remedy:  "use s3, gcs or azure",
			}
		}
	case "--maximum-backups":
		if count, err := strconv.Atoi(value); err != nil || count < 1 {
			return &ArgProblem{
				Key:     keyMaximumBackups,
				Message: "--maximum-backups keeps no backup",
				Remedy:  "use a number from 1",
			}
		}
	}

	return nil
}

// splitList splits a list such as "lfs,db" at commas and spaces.
func splitList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}
