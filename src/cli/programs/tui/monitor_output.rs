//! `chat-tui --monitor` without a screen: prints the stats of the nodes once (`--once`), or as JSON (`--json`).

use std::time::Duration;

use chat_client::ClientEvent;
use chat_common::timers::Timer;
use chat_protocol::{Re, ServerFrame, Ts};
use chat_tui::{Cluster, UPDATE_INTERVAL_MS, text_report, to_json_line};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use tokio::time::{Instant, timeout, timeout_at};

use super::monitor_access;
use super::options::Tui;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::output::message_format;
use crate::cli::process::exit_error::{ExitError, failure, print_output};

const PROGRAM: &str = "chat-tui";

/// `--once` waits for this many stats updates before it prints, because the CPU use is computed from the difference
/// between two updates.
const ONCE_UPDATES: u32 = 2;

/// If a node has no stats at the moment, the program waits at least this long before it asks again.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(UPDATE_INTERVAL_MS);

/// If a node has no stats, the program asks again after this time at the latest, even if the node suggests a longer
/// wait.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(3600);

/// The time limit for connecting and receiving [`ONCE_UPDATES`] updates.
const ONCE_TIMEOUT: Timer = Timer("monitor-once", Duration::from_secs(15));

pub(crate) async fn run(args: &Tui) -> Result<(), ExitError> {
    let mut script = ScriptClient::connect(PROGRAM, &args.person, SignIn::Monitor).await?;
    let watched = if args.once {
        let mut refused = None;
        let watching = print_updates(&mut script, args, &mut refused);
        let watched = timeout(ONCE_TIMEOUT.get(), watching).await;
        watched.unwrap_or_else(|_| Err(timeout_error(refused)))
    } else {
        print_updates(&mut script, args, &mut None).await
    };
    script.client.close().await;
    watched
}

fn timeout_error(refused: Option<String>) -> ExitError {
    let late = "the nodes sent no statistics in time";
    failure(refused.map_or(late.to_owned(), |why| format!("{late}: {why}")))
}

/// Prints each update until standard output is closed. If a node refuses to send stats for now, its reason is stored in
/// `refused`, for the caller's error message.
async fn print_updates(
    script: &mut ScriptClient,
    args: &Tui,
    refused: &mut Option<String>,
) -> Result<(), ExitError> {
    let mut cluster = Cluster::default();
    let mut updates = 0;
    let mut told = 0;
    let mut node = String::new();
    let mut question = None;
    let mut again_at = None;
    let mut dialled = None;
    loop {
        let event = match again_at {
            None => script.next_event().await?,
            Some(at) => match timeout_at(at, script.next_event()).await {
                Ok(event) => event?,
                Err(_) => {
                    again_at = None;
                    question = Some(script.request_stats()?);
                    continue;
                }
            },
        };
        match event {
            ClientEvent::Online { session, .. } => {
                monitor_access::check_session(&session)?;
                node = session.node;
                again_at = None;
                dialled = None;
                question = Some(script.request_stats()?);
            }
            ClientEvent::Connecting { node, .. } => dialled = Some(node),
            ClientEvent::Offline { retry_in, .. } => {
                again_at = None;
                let is_outage = dialled
                    .take()
                    .is_some_and(|address| cluster.attempt_failed(now(), address, retry_in));
                if is_outage && !args.once && !print(&cluster, args, &mut told)? {
                    return Ok(());
                }
            }
            ClientEvent::Frame(response) => {
                let stats = match response.frame {
                    ServerFrame::Stats(stats) => stats,
                    ServerFrame::Error(error) if response.re == question.map(Re::Number) => {
                        let why = format!("{node}: {}", error.message);
                        if !error.code.is_passing() {
                            return Err(failure(why));
                        }
                        let wait = error.retry_after_ms.map(Duration::from_millis);
                        again_at = Some(
                            Instant::now()
                                + wait
                                    .unwrap_or_default()
                                    .clamp(RETRY_DELAY_MIN, RETRY_DELAY_MAX),
                        );
                        *refused = Some(why);
                        continue;
                    }
                    _ => continue,
                };
                monitor_access::check_stats(&script.session().await?.1, &stats)?;
                let arrived = now();
                if let Some(health) = script.health().await? {
                    cluster.set_health(arrived, health);
                }
                cluster.update(arrived, *stats);
                updates += 1;
                if args.once && updates < ONCE_UPDATES {
                    continue;
                }
                if !print(&cluster, args, &mut told)? || args.once {
                    return Ok(());
                }
            }
            _ => {}
        }
    }
}

/// Prints the state of the cluster with the events after number `told`, and advances that number. Returns false if the
/// reader has closed the pipe.
fn print(cluster: &Cluster, args: &Tui, told: &mut u64) -> Result<bool, ExitError> {
    let text = if args.json {
        message_format::escape_json(&to_json_line(cluster, *told)) + "\n"
    } else {
        text_report(cluster, &TimeZone::system())
    };
    *told = cluster.events.back().map_or(0, |last| last.number);
    print_output(&text)
}

fn now() -> Ts {
    Ts(Timestamp::now().as_microsecond())
}
