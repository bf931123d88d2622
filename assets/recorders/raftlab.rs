//! This file records your Raft for `raftlab check`.
//! Save it as src/raftlab.rs, and add `mod raftlab;` to lib.rs or main.rs. Other files need `use crate::raftlab;`.
//!
//! ```text
//! 1. Say where your state is. Use the names of your own fields:
//!
//!     fn record(&self) {
//!         self.recorder.record(|| raftlab::State {
//!             node: self.id, term: self.current_term, vote: self.voted_for, commit: self.commit_index,
//!             role: ["follower", "candidate", "leader"][self.role as usize],
//!             first: 1, last: self.log.len() as u64, before: 0, down: false,
//!         }, |i| (self.log[i as usize - 1].term, &self.log[i as usize - 1].command));
//!     }
//!
//!    If log[0] is a placeholder, subtract 1 from `last`, and use `self.log[i as usize]`.
//!    Add 1 to `commit` only if you have no placeholder and count entries from 0.
//!
//! 2. Add these lines:
//!
//!     recorder: raftlab::Recorder           in your struct; use `Default::default()` at each start
//!     self.record();                        after the start, before each message, and at the end of each handler
//!     self.record();                        before the node applies entries or asserts
//!     self.recorder.saved(); self.record(); after the node has written to its disk
//!
//! 3. Run: raftlab check -n 20 -- cargo test
//!
//! With a snapshot, `first` is the first index after it, and `before` is the term of its last entry.
//! `last` and `i` also count the entries in the snapshot.
//! When the test crashes a node, set `down` from then on, and record the state.
//! The recorder writes to the file that the environment variable RAFTLAB names. Without RAFTLAB, it is off.
//! ```
#![allow(dead_code)]

use std::fmt::Debug;
use std::fs::{File, OpenOptions};
use std::io::Write;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{SystemTime, UNIX_EPOCH};

/// The numbers of the lines show that no line is missing.
static NEXT_LINE: AtomicU64 = AtomicU64::new(1);

/// The state of one node. Indexes count from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct State {
    pub node: u64,
    pub term: u64,
    pub role: &'static str,
    pub vote: Option<u64>,
    pub commit: u64,
    /// The first entry after the snapshot.
    pub first: u64,
    pub last: u64,
    /// With a snapshot: the term of the entry before `first`.
    pub before: u64,
    /// The test has crashed this node.
    pub down: bool,
}

/// The recorder of one node. Make a new one at each restart.
#[derive(Clone, Debug, Default)]
pub struct Recorder(Arc<Mutex<Recorded>>);

#[derive(Debug, Default)]
struct Recorded {
    boot: Option<u128>,
    line: (State, bool),
    /// The term and the printed command of each recorded entry, from `first` on.
    log: Vec<(u64, Vec<u8>)>,
    just_saved: bool,
    disk: Option<(u64, Option<u64>, u64, Option<u64>)>,
}

impl Recorder {
    /// Say that the term, the vote and the log are on disk now. Call `record` directly after it.
    pub fn saved(&self) {
        if file().is_some() {
            self.0.lock().unwrap().just_saved = true;
        }
    }

    /// Write one line if the state has changed. `entry` returns the term and the command at an index.
    pub fn record<C: Debug>(&self, state: impl FnOnce() -> State, entry: impl Fn(u64) -> (u64, C)) {
        let Some(mut file) = file() else { return };
        let (mut s, mut old) = (state(), self.0.lock().unwrap());
        s.first = s.first.max(1);
        let disk = Some((s.term, s.vote, s.last, (s.last >= s.first).then(|| entry(s.last).0)));
        let just_saved = std::mem::take(&mut old.just_saved);
        if just_saved {
            old.disk = disk;
        }
        let unsaved = old.disk.is_some() && old.disk != disk;
        let gone = s.first.checked_sub(old.line.0.first).unwrap_or(u64::MAX).min(old.log.len() as u64);
        old.log.drain(..gone as usize);
        // Printing is slow. So compare the commands only after a save, or if something else has changed.
        let skips_commands = old.line == (s, unsaved) && !just_saved;
        let mut buffer = [0; 256];
        let is_same = |(index, (old_term, old_command)): &(u64, &(u64, Vec<u8>))| {
            let (term, command) = entry(*index);
            term == *old_term && (skips_commands || print(command, &mut buffer) == &old_command[..])
        };
        let same = (s.first..=s.last).zip(&old.log).take_while(is_same).count();
        if old.line == (s, unsaved) && same == old.log.len() {
            return;
        }
        old.line = (s, unsaved);
        old.log.truncate(same);
        let mut entries = Vec::new();
        for index in s.first + same as u64..=s.last {
            let (term, command) = entry(index);
            let printed = print(command, &mut buffer);
            let text: String = String::from_utf8_lossy(printed).trim_matches('"').chars().take(60).collect();
            let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace(char::is_control, " ");
            old.log.push((term, printed.to_vec()));
            entries.push(format!("[{index},{term},\"{text}\"]"));
        }
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
        let (t, boot, log) = (now.as_secs_f64(), *old.boot.get_or_insert(now.as_nanos()), entries.join(","));
        let State { node, term, role, vote, commit, first, last, before, down } = s;
        let vote = vote.map_or("null".to_string(), |node| format!("\"S{node}\""));
        // Before the first `saved`, the disk is unknown.
        let unsaved = old.disk.map_or("null".to_string(), |_| unsaved.to_string());
        let n = NEXT_LINE.fetch_add(1, Ordering::SeqCst);
        let line = format!(
            "{{\"t\":{t:.6},\"node\":\"S{node}\",\"boot\":{boot},\"term\":{term},\"role\":\"{role}\",\"vote\":{vote},\
             \"commit\":{commit},\"first\":{first},\"before\":{before},\"last\":{last},\"down\":{down},\
             \"unsaved\":{unsaved},\"n\":{n},\"log\":[{log}]}}\n"
        );
        file.write_all(line.as_bytes()).expect("can't write to the file in RAFTLAB");
    }
}

/// Return as much of the printed command as fits into the buffer.
fn print(command: impl Debug, buffer: &mut [u8]) -> &[u8] {
    let mut rest = &mut *buffer;
    let _ = write!(rest, "{command:?}");
    let unused = rest.len();
    &buffer[..buffer.len() - unused]
}

fn file() -> Option<&'static File> {
    static FILE: OnceLock<Option<File>> = OnceLock::new();
    let open = |name| OpenOptions::new().create(true).append(true).open(name).expect("can't open the file in RAFTLAB");
    FILE.get_or_init(|| std::env::var_os("RAFTLAB").filter(|name| !name.is_empty()).map(open)).as_ref()
}
