//! A program that a fault test runs in a network namespace, and kills or suspends.

use std::fs::OpenOptions;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use tokio::time::{Instant, sleep};

/// The time limit for a program to start, and to exit after SIGTERM.
pub const DEADLINE: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_millis(2);

pub struct Process {
    /// The name of the program's namespace, and of its log file.
    name: String,
    child: Option<Child>,
}

impl Process {
    pub fn new(name: &str) -> Process {
        Process {
            name: name.to_owned(),
            child: None,
        }
    }

    /// Returns a command that runs `program` in the namespace, with its log file in `folder`.
    pub fn command(&self, program: &str, folder: &Path) -> Result<Command> {
        let log = folder.join(format!("{}.log", self.name));
        let mut command = Command::new("nsenter");
        command
            .arg(format!("--net=/run/netns/{}", self.name))
            .args(["--", program]);
        command.stdin(Stdio::null()).stdout(Stdio::piped());
        command.stderr(OpenOptions::new().create(true).append(true).open(log)?);
        Ok(command)
    }

    /// Starts the program, and returns its output.
    pub fn start(&mut self, mut command: Command) -> Result<ChildStdout> {
        let child = command
            .spawn()
            .with_context(|| format!("starting {}", self.name))?;
        self.child
            .insert(child)
            .stdout
            .take()
            .context("the program's output")
    }

    pub async fn kill(&mut self) -> Result<()> {
        if let Some(mut child) = self.child.take() {
            child.kill()?;
            wait(&mut child).await?;
        }
        Ok(())
    }

    /// Sends SIGTERM to the program, and waits until it has exited.
    pub async fn stop(&mut self) -> Result<()> {
        self.signal("TERM")?;
        if let Some(mut child) = self.child.take() {
            wait(&mut child)
                .await
                .with_context(|| format!("{} was told to end", self.name))?;
        }
        Ok(())
    }

    /// Suspends the program and returns when each of its threads has stopped.
    pub async fn pause(&self) -> Result<()> {
        self.signal("STOP")?;
        let deadline = Instant::now() + DEADLINE;
        while !self.is_stopped()? {
            if Instant::now() > deadline {
                bail!("{} does not stand still", self.name);
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    pub fn resume(&self) -> Result<()> {
        self.signal("CONT")
    }

    /// Returns the exit status if the program has ended by itself, which is a violation.
    pub fn unexpected_exit(&mut self) -> Option<String> {
        match self.child.as_mut().map(Child::try_wait) {
            Some(Ok(None)) => None,
            Some(Ok(Some(status))) => Some(status.to_string()),
            Some(Err(error)) => Some(error.to_string()),
            None => Some("not started".to_owned()),
        }
    }

    pub fn memory_kib(&self) -> Option<u64> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.pid()?)).ok()?;
        let line = status.lines().find(|line| line.starts_with("VmRSS:"))?;
        line.split_whitespace().nth(1)?.parse().ok()
    }

    fn signal(&self, name: &str) -> Result<()> {
        let pid = self
            .pid()
            .with_context(|| format!("{} is not running", self.name))?;
        crate::shell::run_line(&format!("kill -{name} {pid}")).map(|_| ())
    }

    /// Returns the program's process id. The child process starts as `nsenter`, which execs the program and so keeps the id.
    fn pid(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    fn is_stopped(&self) -> Result<bool> {
        let Some(pid) = self.pid() else {
            return Ok(true);
        };
        for task in std::fs::read_dir(format!("/proc/{pid}/task"))? {
            let stat = std::fs::read_to_string(task?.path().join("stat"))?;
            // In `/proc/PID/stat`, the process state follows the program's name, which is in brackets.
            let state = stat.rsplit(')').next().unwrap_or_default().trim_start();
            if !state.starts_with('T') {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

async fn wait(child: &mut Child) -> Result<()> {
    let deadline = Instant::now() + DEADLINE;
    while child.try_wait()?.is_none() {
        if Instant::now() > deadline {
            child.kill()?;
            child.wait()?;
            bail!("it has not ended in {DEADLINE:?}, and was killed");
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
