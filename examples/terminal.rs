//! Measures the terminal client as a user runs it: the built program on a pseudo-terminal, with a node on this machine.
//!
//! ```text
//! cargo build --release --bins --examples && target/release/examples/terminal [MESSAGES]
//! ```
//!
//! The example fills one room of a node with MESSAGES messages (default: 1,000,000). Then it measures the following,
//! and prints each result beside its target:
//! - how soon after its start the client draws its first screen, and how soon it shows the newest message,
//! - the time from a key press until the letter appears on the screen, while 1,000 messages a second arrive,
//! - the time from pressing Page Up or Page Down until the screen has scrolled, in a room of 100 messages and one of
//!   100,000,
//! - the client's memory at its start and after 100,000 messages have arrived,
//! - the processor time that a client's open monitoring pane costs the node.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use portable_pty::{CommandBuilder, MasterPty, PtySize, native_pty_system};

type BoxError = Box<dyn std::error::Error>;

const ROWS: u16 = 30;
const COLUMNS: u16 = 100;

/// Number of measured program starts.
const STARTS: usize = 100;

/// Number of measured key presses, and the pause before each.
const KEYS: usize = 1_000;
const KEY_PAUSE: Duration = Duration::from_millis(12);

/// Messages a second that arrive during the key presses.
const TRAFFIC: u32 = 1_000;

/// Messages that arrive before the second memory measurement.
const MANY_MESSAGES: usize = 100_000;

/// Length of each measurement of the node's processor time.
const CPU_SAMPLE: Duration = Duration::from_secs(10);
/// The node's processor time is measured this many times with the monitoring pane open, and equally often without it.
const CPU_SAMPLES: usize = 8;
/// Messages a second during the measurements of processor time.
const LIGHT_TRAFFIC: u32 = 100;

/// The node counts as finished with indexing once it uses at most this percentage of a core.
const CPU_PERCENT_MAX: f64 = 15.0;

const DEADLINE: Duration = Duration::from_secs(60);

/// Time limit for indexing a million messages.
const INDEX_DEADLINE: Duration = Duration::from_secs(600);

/// The number of messages in the small room, and how many times the client pages up and down in it.
const FEW_MESSAGES: usize = 100;
const ROUNDS: usize = 100;

/// How many times the client presses Page Up, and then Page Down, in the large room. That scrolls through most of the
/// room's messages.
const PAGES: usize = 3_000;

const PAGE_UP: &str = "\x1b[5~";
const PAGE_DOWN: &str = "\x1b[6~";
const F2: &str = "\x1bOQ";

fn main() -> Result<(), BoxError> {
    let count: usize = match std::env::args().nth(1) {
        Some(number) => number.parse()?,
        None => 1_000_000,
    };
    let folder = std::env::temp_dir().join(format!("chat-terminal-{}", std::process::id()));
    let measured = measure(&folder, count);
    fs::remove_dir_all(&folder)?;
    measured
}

fn measure(folder: &Path, count: usize) -> Result<(), BoxError> {
    let data = folder.join("n1");
    fs::create_dir_all(folder)?;
    let made = Command::new(sibling_program("examples/fixture")?)
        .arg(&data)
        .args(["lobby", &count.to_string()])
        .stdout(Stdio::null())
        .status()?;
    if !made.success() {
        return Err("the fixture was not made".into());
    }
    let node = Node::start(folder, &data)?;
    node.wait_indexed()?;
    measure_startup(folder, &node, count)?;
    measure_keys(folder, &node)?;
    measure_paging(folder, &node)?;
    measure_memory(folder, &node)?;
    measure_pane(folder, &node)
}

/// Measures how soon after its start the client draws its first screen, and how soon it shows the newest message.
fn measure_startup(folder: &Path, node: &Node, count: usize) -> Result<(), BoxError> {
    let newest = format!("message {} of", count - 1);
    let mut first = Vec::new();
    let mut full = Vec::new();
    for _ in 0..STARTS {
        let mut client = Terminal::start(folder, node, "lobby")?;
        first.push(client.wait_until(|screen| screen.contains("#lobby"))?);
        full.push(client.wait_until(|screen| screen.contains(&newest))?);
        client.quit()?;
    }
    print_times("first screen", &mut first, "25 ms");
    print_times(
        &format!("newest of {count} messages on it"),
        &mut full,
        "50 ms",
    );
    Ok(())
}

/// Measures the time from a key press until the letter appears on the screen, while many messages arrive.
fn measure_keys(folder: &Path, node: &Node) -> Result<(), BoxError> {
    let mut client = Terminal::start(folder, node, "lobby")?;
    client.wait_until(|screen| screen.contains("of a long log"))?;
    let writer = Writer::start(&node.address, "steady", "lobby", TRAFFIC, None)?;
    client.wait_until(|screen| screen.contains("traffic 1"))?;
    let mut times = Vec::new();
    for number in 0..KEYS {
        client.drain_for(KEY_PAUSE)?;
        let letter = char::from(b'a' + u8::try_from(number % 26)?);
        let wanted = format!("> {letter}");
        client.began = Instant::now();
        client.press(&letter.to_string())?;
        times.push(client.wait_until_row(ROWS - 2, |row| row.contains(&wanted))?);
        client.press("\x15")?;
        client.wait_until_row(ROWS - 2, |row| row.contains("write here"))?;
    }
    let sent = writer.stop()?;
    print_times(
        &format!("key to screen at {TRAFFIC} messages/s ({sent} came)"),
        &mut times,
        "16 ms at p99",
    );
    client.quit()
}

/// Measures the time from pressing Page Up or Page Down until the screen has scrolled.
fn measure_paging(folder: &Path, node: &Node) -> Result<(), BoxError> {
    let few = Writer::start(&node.address, "brief", "few", 0, Some(FEW_MESSAGES))?;
    few.stop()?;
    let many = Writer::start(&node.address, "verbose", "many", 0, Some(MANY_MESSAGES))?;
    many.stop()?;
    let mut medians = Vec::new();
    for (room, count, rounds, pages) in [
        ("few", FEW_MESSAGES, ROUNDS, 3),
        ("many", MANY_MESSAGES, 1, PAGES),
    ] {
        let mut client = Terminal::start(folder, node, room)?;
        client.wait_until(|screen| screen.contains(&format!("traffic {count}.")))?;
        let mut times = Vec::new();
        for key in [PAGE_UP, PAGE_DOWN].repeat(rounds) {
            for _ in 0..pages {
                client.drain_for(KEY_PAUSE)?;
                let before = messages(client.parser.screen());
                client.began = Instant::now();
                client.press(key)?;
                times.push(client.wait_until_screen(|screen| messages(screen) != before)?);
            }
        }
        client.wait_until(|screen| screen.contains(&format!("traffic {count}.")))?;
        let what = format!(
            "key to another page of {count} messages, {} keys",
            times.len()
        );
        print_times(&what, &mut times, "as with few");
        medians.push(times[times.len() / 2]);
        client.quit()?;
    }
    let ratio = medians[1].as_secs_f64() / medians[0].as_secs_f64();
    println!(
        "a page of {MANY_MESSAGES} messages takes {ratio:.2} times what one of {FEW_MESSAGES} takes"
    );
    Ok(())
}

/// Returns the screen rows that hold messages, without the lists of rooms and users beside them.
fn messages(screen: &vt100::Screen) -> Vec<String> {
    let rows = screen.rows(20, COLUMNS - 40).skip(1);
    rows.take(usize::from(ROWS) - 4).collect()
}

/// Measures the client's memory at the start and after many messages have arrived.
fn measure_memory(folder: &Path, node: &Node) -> Result<(), BoxError> {
    let mut client = Terminal::start(folder, node, "lobby")?;
    client.wait_until(|screen| screen.contains("traffic"))?;
    client.drain_for(Duration::from_secs(2))?;
    let (rss, pss) = client.memory()?;
    println!("memory at the start: {rss:.1} MiB resident, {pss:.1} MiB proportional (wanted: 15)");
    let writer = Writer::start(&node.address, "hasty", "lobby", 0, Some(MANY_MESSAGES))?;
    let last = format!("traffic {MANY_MESSAGES}.");
    client.wait_until(|screen| screen.contains(&last))?;
    writer.stop()?;
    client.drain_for(Duration::from_secs(2))?;
    let (rss, pss) = client.memory()?;
    println!(
        "memory after {MANY_MESSAGES} messages: {rss:.1} MiB resident, {pss:.1} MiB proportional (wanted: 30)"
    );
    client.quit()
}

/// Measures the node's additional processor use while a client shows the monitoring pane, in percent of a core.
fn measure_pane(folder: &Path, node: &Node) -> Result<(), BoxError> {
    let writer = Writer::start(&node.address, "idler", "ops", LIGHT_TRAFFIC, None)?;
    let mut client = Terminal::start(folder, node, "lobby")?;
    client.wait_until(|screen| screen.contains("connected"))?;
    // The node may still be indexing the latest messages, so wait until it needs little processor time.
    let calm = Instant::now() + DEADLINE;
    while node.cpu_percent(&mut client, Duration::from_secs(2))? > CPU_PERCENT_MAX
        && Instant::now() < calm
    {}
    let mut with = Vec::new();
    let mut without = Vec::new();
    for _ in 0..CPU_SAMPLES {
        without.push(node.cpu_percent(&mut client, CPU_SAMPLE)?);
        client.press(F2)?;
        client.wait_until(|screen| screen.contains("1 up"))?;
        with.push(node.cpu_percent(&mut client, CPU_SAMPLE)?);
        client.press(F2)?;
        client.wait_until(|screen| screen.contains("#lobby"))?;
    }
    writer.stop()?;
    let mean = |all: &[f64]| all.iter().sum::<f64>() / all.len() as f64;
    println!(
        "node at {LIGHT_TRAFFIC} messages/s: {:.2} % of a core with a pane {with:.2?}, {:.2} % without {without:.2?}: {:.2} % (wanted: 1)",
        mean(&with),
        mean(&without),
        mean(&with) - mean(&without)
    );
    client.quit()
}

fn print_times(what: &str, times: &mut [Duration], wanted: &str) {
    times.sort_unstable();
    let at =
        |part: usize| times[(times.len() * part / 100).min(times.len() - 1)].as_secs_f64() * 1e3;
    println!(
        "{what}: p50 {:.1} ms, p90 {:.1} ms, p99 {:.1} ms (wanted: {wanted})",
        at(50),
        at(90),
        at(99)
    );
}

/// Returns the path of the binary `name` from the same build as this example.
fn sibling_program(name: &str) -> Result<PathBuf, BoxError> {
    let own = std::env::current_exe()?;
    let target = own.ancestors().nth(2).ok_or("no target folder")?;
    Ok(target.join(name))
}

struct Node {
    child: Child,
    address: String,
}

impl Node {
    fn start(folder: &Path, data: &Path) -> Result<Node, BoxError> {
        let mut child = Command::new(sibling_program("chat-node")?)
            .args([
                "--name",
                "n1",
                "--listen",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
            ])
            .args(["--rate", "0", "--log", "error", "--ready-fd", "1", "--data"])
            .arg(data)
            .env_clear()
            .env("HOME", folder)
            .stdout(Stdio::piped())
            .spawn()?;
        let mut line = String::new();
        BufReader::new(child.stdout.take().ok_or("no output")?).read_line(&mut line)?;
        let ready: serde_json::Value = serde_json::from_str(&line)?;
        let address = ready["nodes"][0]["listen"].as_str().ok_or("no address")?;
        Ok(Node {
            child,
            address: address.to_owned(),
        })
    }

    /// Returns the node's processor use during `time`, in percent of a core.
    fn cpu_percent(&self, client: &mut Terminal, time: Duration) -> Result<f64, BoxError> {
        let before = self.cpu_time()?;
        let began = Instant::now();
        client.drain_for(time)?;
        let spent = self.cpu_time()? - before;
        Ok(spent.as_secs_f64() / began.elapsed().as_secs_f64() * 100.0)
    }

    /// Waits until the node uses almost no processor time, which shows that it has finished building the search index.
    fn wait_indexed(&self) -> Result<(), BoxError> {
        let until = Instant::now() + INDEX_DEADLINE;
        loop {
            let before = self.cpu_time()?;
            std::thread::park_timeout(Duration::from_secs(2));
            if self.cpu_time()? - before < Duration::from_millis(100) {
                return Ok(());
            }
            if Instant::now() > until {
                return Err("the node does not come to rest".into());
            }
        }
    }

    /// Returns the processor time that the node's threads have used so far.
    fn cpu_time(&self) -> Result<Duration, BoxError> {
        let mut spent = 0;
        for task in fs::read_dir(format!("/proc/{}/task", self.child.id()))? {
            // The thread may have ended since the folder was listed.
            let stat = fs::read_to_string(task?.path().join("schedstat")).unwrap_or_default();
            let nanoseconds = stat.split_whitespace().next().unwrap_or("0");
            spent += nanoseconds.parse::<u64>()?;
        }
        Ok(Duration::from_nanos(spent))
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A client that sends messages to a room and reads all responses, so that the node never waits for it.
struct Writer {
    stop: Arc<AtomicBool>,
    thread: std::thread::JoinHandle<std::io::Result<usize>>,
}

impl Writer {
    /// Sends `rate` messages a second or, with a rate of 0, `count` messages as fast as the node accepts them.
    fn start(
        address: &str,
        name: &'static str,
        room: &str,
        rate: u32,
        count: Option<usize>,
    ) -> Result<Writer, BoxError> {
        let stop = Arc::new(AtomicBool::new(false));
        let address = address.to_owned();
        let room = room.to_owned();
        let stopped = Arc::clone(&stop);
        let thread =
            std::thread::spawn(move || write(&address, name, &room, rate, count, &stopped));
        Ok(Writer { stop, thread })
    }

    /// Stops the writer and returns the number of messages that it wrote.
    fn stop(self) -> Result<usize, BoxError> {
        self.stop.store(true, Ordering::Relaxed);
        let written = self.thread.join().map_err(|_| "the writer failed")?;
        Ok(written?)
    }
}

fn write(
    address: &str,
    name: &str,
    room: &str,
    rate: u32,
    count: Option<usize>,
    stopped: &AtomicBool,
) -> std::io::Result<usize> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_nodelay(true)?;
    let mut answers = stream.try_clone()?;
    std::thread::spawn(move || {
        let mut chunk = [0; 65536];
        while matches!(answers.read(&mut chunk), Ok(1..)) {}
    });
    let hello = serde_json::json!({"type": "user_join", "name": name});
    let join = serde_json::json!({"type": "join", "room": room, "limit": 1});
    stream.write_all(format!("{hello}\n{join}\n").as_bytes())?;
    let began = Instant::now();
    let mut written = 0;
    while !stopped.load(Ordering::Relaxed) || count.is_some() {
        if count.is_some_and(|count| written >= count) {
            break;
        }
        written += 1;
        let text = format!("traffic {written}. A line as people write them, with some words");
        let frame = serde_json::json!({"type": "send", "room": room, "text": text});
        stream.write_all(format!("{frame}\n").as_bytes())?;
        if rate > 0 {
            let due =
                began + Duration::from_secs(1) * u32::try_from(written).unwrap_or(u32::MAX) / rate;
            std::thread::park_timeout(due.saturating_duration_since(Instant::now()));
        }
    }
    // The node handles requests in order. So it stores all messages before it reads this `quit` and closes the
    // connection.
    stream.write_all(b"{\"type\":\"quit\"}\n")?;
    Ok(written)
}

/// The client on a pseudo-terminal.
struct Terminal {
    _master: Box<dyn MasterPty + Send>,
    keys: Box<dyn Write + Send>,
    child: Box<dyn portable_pty::Child + Send + Sync>,
    output: Receiver<Vec<u8>>,
    parser: vt100::Parser,
    began: Instant,
}

impl Terminal {
    fn start(folder: &Path, node: &Node, room: &str) -> Result<Terminal, BoxError> {
        let size = PtySize {
            rows: ROWS,
            cols: COLUMNS,
            ..PtySize::default()
        };
        let pty = native_pty_system().openpty(size)?;
        let mut command = CommandBuilder::new(sibling_program("chat-tui")?);
        command.env_clear();
        command.env("TERM", "xterm-256color");
        command.env("HOME", folder);
        command.args(["--name", "alice", "--room", room, "--node", &node.address]);
        let mut reader = pty.master.try_clone_reader()?;
        let (pieces, output) = sync_channel(1024);
        std::thread::spawn(move || {
            let mut piece = [0; 65536];
            while let Ok(count @ 1..) = reader.read(&mut piece) {
                if pieces.send(piece[..count].to_vec()).is_err() {
                    return;
                }
            }
        });
        let keys = pty.master.take_writer()?;
        let some = |count| NonZero::new(count).ok_or("no screen");
        let parser = vt100::Parser::new(some(ROWS)?, some(COLUMNS)?, 0);
        let began = Instant::now();
        let child = pty.slave.spawn_command(command)?;
        Ok(Terminal {
            _master: pty.master,
            keys,
            child,
            output,
            parser,
            began,
        })
    }

    fn press(&mut self, keys: &str) -> Result<(), BoxError> {
        self.keys.write_all(keys.as_bytes())?;
        Ok(self.keys.flush()?)
    }

    /// Waits until the predicate `like` accepts the screen's text. Returns the time since `self.began`, which is the
    /// program's start or the latest measured key press.
    fn wait_until(&mut self, like: impl Fn(&str) -> bool) -> Result<Duration, BoxError> {
        self.wait_until_screen(|screen| like(&screen.contents()))
    }

    fn wait_until_row(
        &mut self,
        row: u16,
        like: impl Fn(&str) -> bool,
    ) -> Result<Duration, BoxError> {
        self.wait_until_screen(|screen| {
            let row = screen.rows(0, COLUMNS).nth(usize::from(row));
            row.is_some_and(|row| like(&row))
        })
    }

    fn wait_until_screen(
        &mut self,
        like: impl Fn(&vt100::Screen) -> bool,
    ) -> Result<Duration, BoxError> {
        let end = Instant::now() + DEADLINE;
        while !like(self.parser.screen()) {
            let left = end.saturating_duration_since(Instant::now());
            let Ok(piece) = self.output.recv_timeout(left) else {
                return Err(format!("it never came:\n{}", self.parser.screen().contents()).into());
            };
            self.parser.process(&piece);
        }
        Ok(self.began.elapsed())
    }

    fn drain_for(&mut self, time: Duration) -> Result<(), BoxError> {
        let end = Instant::now() + time;
        while let Some(left) = end.checked_duration_since(Instant::now()) {
            if let Ok(piece) = self.output.recv_timeout(left) {
                self.parser.process(&piece);
            }
        }
        Ok(())
    }

    /// Returns the client's RSS and PSS in MiB. RSS counts shared pages in full; PSS divides them among the processes
    /// that share them.
    fn memory(&self) -> Result<(f64, f64), BoxError> {
        let pid = self.child.process_id().ok_or("no process")?;
        let text = fs::read_to_string(format!("/proc/{pid}/smaps_rollup"))?;
        let field = |name: &str| -> Result<f64, BoxError> {
            let line = text.lines().find(|line| line.starts_with(name));
            let kib = line
                .and_then(|line| line.split_whitespace().nth(1))
                .ok_or("no field")?;
            Ok(kib.parse::<f64>()? / 1024.0)
        };
        Ok((field("Rss:")?, field("Pss:")?))
    }

    fn quit(mut self) -> Result<(), BoxError> {
        self.press("\x11")?;
        // Read the remaining output, because the program can end only after it has written everything.
        while self.output.recv_timeout(DEADLINE).is_ok() {}
        self.child.wait()?;
        Ok(())
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
