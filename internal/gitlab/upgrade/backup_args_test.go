package upgrade_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

func TestCheckBackupArgsPointsAtEachWrongArgument(t *testing.T) {
	tests := []struct {
		name        string
		args        []string
		wantIndexes []int
	}{
		{
			name: "known options",
			args: []string{"--skip", "registry", "--maximum-backups", "3", "--rsyncable"},
		},
		{
			name: "options of a newer backup-utility",
			args: []string{"--newer-option", "value", "--newer-flag"},
		},
		{
			name: "a value that looks like an option",
			args: []string{"-t", "--cleanup"},
		},
		{
			name:        "a cleanup instead of a backup",
			args:        []string{"--cleanup", "--maximum-backups", "3"},
			wantIndexes: []int{0},
		},
		{
			name:        "a restore or help instead of a backup",
			args:        []string{"--skip", "lfs", "--restore", "-h"},
			wantIndexes: []int{2, 3},
		},
		{
			name:        "a value joined by a space",
			args:        []string{"--skip registry"},
			wantIndexes: []int{0},
		},
		{
			name:        "a value joined by an equals sign",
			args:        []string{"--skip=registry"},
			wantIndexes: []int{0},
		},
		{
			name:        "a second value",
			args:        []string{"--skip", "registry", "lfs"},
			wantIndexes: []int{2},
		},
		{
			name:        "a list with a comma",
			args:        []string{"--skip", "lfs,db"},
			wantIndexes: []int{1},
		},
		{
			name:        "a missing value",
			args:        []string{"--skip"},
			wantIndexes: []int{0},
		},
		{
			name:        "invalid values",
			args:        []string{"--s3tool", "aws", "--backend", "S3", "--maximum-backups", "0"},
			wantIndexes: []int{1, 3, 5},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []int
			for _, problem := range upgrade.CheckBackupArgs(tt.args) {
				got = append(got, problem.Index)
			}

			if !slices.Equal(got, tt.wantIndexes) {
				t.Errorf("CheckBackupArgs(%q) has problems at %v, want %v", tt.args, got, tt.wantIndexes)
			}
		})
	}
}
