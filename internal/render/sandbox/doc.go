// Package sandbox renders charts in processes that can be killed.
//
// It starts processes and nothing else. The one idea: a template can neither be interrupted nor be kept
// from taking memory within the process it runs in, so it runs in another one. A Pool keeps a few of those; each renders one
// request at a time, under a bound of memory that the kernel holds, and is killed when its processor time is used up. The
// process is this program itself, started with an argument on which it calls Main.
//
//	Reviews.Render, Reconciles.Render ── same request under way? ── yes ──► wait for it
//	     │ no                        └── passed a limit a moment ago? ── yes ──► the same error
//	     ├── no turn in time ──► ErrBusy
//	     ▼
//	   worker ── stdin: request ─────────────► Main ── render ──┐
//	     │  ◄─── stdout: «send me the chart», or the release ───┘
//	     ├── 2 s of processor time used ──► kill, start over as long work
//	     └── 5 s of processor time used ──► kill, an Error of kind Limit
package sandbox
