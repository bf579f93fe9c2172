//! Standard output and standard error. A write blocks while nobody reads the pipe or the terminal, so a server leaves
//! its writes to a thread for each stream, and drops what does not fit into the queue. Other programs write directly.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::collections::VecDeque;
use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::sync::{Arc, Condvar, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use chat_protocol::health::{Alarm, AlarmKind};

use crate::lock::lock;
use crate::timers::Timer;

/// Maximum bytes that wait for one stream: some thousands of log lines.
const QUEUE_BYTES_MAX: usize = 1 << 20;

/// The longest wait for a stream to take what is queued.
const FLUSH_WAIT_MAX: Duration = Duration::from_secs(1);

/// A write that takes this long raises a warning.
const BLOCKED_AFTER: Timer = Timer("output-blocked", Duration::from_secs(60));

/// The queues in the order of [`Stream::ALL`]. Only a server has them.
static QUEUES: OnceLock<[Arc<Queue>; 2]> = OnceLock::new();

#[derive(Clone, Copy, Debug)]
pub enum Stream {
    Stdout,
    Stderr,
}

#[derive(Default)]
struct Queue {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    texts: VecDeque<String>,
    bytes: usize,
    /// The lines that did not fit. Once there is one, all are dropped until the queue is empty, so there is one gap.
    dropped: usize,
    writing_since: Option<Instant>,
}

impl Stream {
    const ALL: [Stream; 2] = [Stream::Stdout, Stream::Stderr];

    /// Ignores errors, because the stream may be closed.
    pub fn print(self, text: &str) {
        let _ = self.write(text);
    }

    /// # Errors
    /// The system's error. A server gets none, because it does not wait for the write.
    pub fn write(self, text: &str) -> io::Result<()> {
        match QUEUES.get() {
            Some(queues) => queues[self as usize].push(text),
            None => self.write_directly(text)?,
        }
        Ok(())
    }

    fn write_directly(self, text: &str) -> io::Result<()> {
        let write = |to: &mut dyn Write| to.write_all(text.as_bytes()).and_then(|()| to.flush());
        match self {
            Stream::Stdout => write(&mut io::stdout().lock()),
            Stream::Stderr => write(&mut io::stderr().lock()),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Stream::Stdout => "standard output",
            Stream::Stderr => "standard error",
        }
    }
}

/// From now on no write blocks, not even that of a panic. Call [`flush`] before the process ends.
pub fn never_block() {
    QUEUES.get_or_init(|| {
        std::panic::set_hook(Box::new(print_panic));
        Stream::ALL.map(|stream| Queue::start(move |text| drop(stream.write_directly(text))))
    });
}

/// Waits until all is written, but not for a stream that is blocked.
pub fn flush() {
    for queue in QUEUES.get().into_iter().flatten() {
        queue.flush();
    }
}

/// Returns a warning while a stream is blocked.
pub fn alarm() -> Option<Alarm> {
    let mut queues = Stream::ALL.into_iter().zip(QUEUES.get()?);
    let (stream, _) =
        queues.find(|(_, queue)| lock(&queue.state).writing_for() > BLOCKED_AFTER.get())?;
    let text = format!("nobody reads its {}, so logs may be lost", stream.name());
    Some(Alarm::new(AlarmKind::OutputBlocked, text))
}

fn print_panic(panic: &PanicHookInfo<'_>) {
    let thread = std::thread::current();
    let backtrace = Backtrace::capture();
    let name = thread.name().unwrap_or("<unnamed>");
    Stream::Stderr.print(&format!("thread '{name}' {panic}\n"));
    if backtrace.status() == BacktraceStatus::Captured {
        Stream::Stderr.print(&format!("{backtrace}\n"));
    }
    // The panic may end the process.
    flush();
}

impl Queue {
    /// Starts the thread that calls `write`. It runs as long as the process.
    fn start(mut write: impl FnMut(&str) + Send + 'static) -> Arc<Queue> {
        let queue = Arc::new(Queue::default());
        let source = Arc::clone(&queue);
        std::thread::spawn(move || {
            loop {
                write(&source.next());
            }
        });
        queue
    }

    fn push(&self, text: &str) {
        let mut state = lock(&self.state);
        if state.dropped > 0 || state.bytes + text.len() > QUEUE_BYTES_MAX {
            state.dropped += text.lines().count();
        } else {
            state.bytes += text.len();
            state.texts.push_back(text.to_owned());
        }
        self.changed.notify_all();
    }

    /// Records that the last text is written, and waits for the next one.
    fn next(&self) -> String {
        let mut state = lock(&self.state);
        state.writing_since = None;
        self.changed.notify_all();
        let woken = self.changed.wait_while(state, |state| state.is_empty());
        let mut state = woken.unwrap_or_else(PoisonError::into_inner);
        state.writing_since = Some(Instant::now());
        let Some(text) = state.texts.pop_front() else {
            let dropped = std::mem::take(&mut state.dropped);
            return format!("{dropped} lines are missing here, because this output was blocked\n");
        };
        state.bytes -= text.len();
        text
    }

    fn flush(&self) {
        let state = lock(&self.state);
        let wait = FLUSH_WAIT_MAX.saturating_sub(state.writing_for());
        let is_busy = |state: &mut State| !state.is_empty() || state.writing_since.is_some();
        drop(self.changed.wait_timeout_while(state, wait, is_busy));
    }
}

impl State {
    fn is_empty(&self) -> bool {
        self.texts.is_empty() && self.dropped == 0
    }

    fn writing_for(&self) -> Duration {
        self.writing_since
            .map_or(Duration::ZERO, |since| since.elapsed())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::sync_channel;

    use super::*;

    #[test]
    fn a_blocked_stream_gets_the_first_lines_and_then_the_number_of_the_others() {
        let (pipe, reader) = sync_channel(0);
        let queue = Queue::start(move |text| drop(pipe.send(text.to_owned())));
        let line = |number: usize| format!("{number:1023}\n");
        (0..2000).for_each(|number| queue.push(&line(number)));
        queue.flush();
        let mut written = 0;
        let notice = loop {
            match reader.recv().unwrap() {
                text if text == line(written) => written += 1,
                text => break text,
            }
        };
        // The thread may have taken one line out of the queue before it was full.
        assert!((1024..=1025).contains(&written), "{written}");
        assert!(notice.starts_with(&format!("{} lines", 2000 - written)));
        queue.push("later\n");
        assert_eq!(reader.recv().unwrap(), "later\n");
    }
}
