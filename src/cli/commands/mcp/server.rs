//! A server for the Model Context Protocol: JSON-RPC, one message a line, on standard input and output.
//!
//! It speaks two generations. Up to 2025-11-25, a client begins with `initialize`. From 2026-07-28 on, each request
//! names its version in `_meta`, and results have some more fields. The server keeps no session for either.
//!
//! A server with only tools needs six methods, while the official library `rmcp` would add ten crates. The official clients
//! test this one.

use std::collections::HashMap;
use std::io::{BufRead, Read};

use chat_common::json_text;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::tools::{self, Tools};
use crate::cli::process::exit_error::{ExitError, print_output};
use crate::cli::process::stop_signal::stop_signal;

/// The versions that begin with `initialize`, the newest first.
const HANDSHAKE_VERSIONS: [&str; 4] = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];
const STATELESS_VERSION: &str = "2026-07-28";
const VERSION_KEY: &str = "io.modelcontextprotocol/protocolVersion";

/// This is more than the longest text that `send` takes.
const LINE_BYTES_MAX: usize = 1 << 20;

/// Calls that run at the same time each have a connection to a node.
const CALLS_MAX: usize = 16;

const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;
const METHOD_NOT_FOUND: i32 = -32601;
const INVALID_PARAMS: i32 = -32602;
const INTERNAL_ERROR: i32 = -32603;
const UNSUPPORTED_VERSION: i32 = -32022;

/// A result, or the `error` object of JSON-RPC.
type Response = Result<Value, Value>;

/// A call whose answer the client still wants.
struct RunningCall {
    stop: CancellationToken,
    waits_for_people: bool,
}

/// Serves until standard input ends or a signal arrives. Calls that wait for people end then, because their answers would
/// reach nobody. The other calls still get their answers after the end of the input.
pub(super) async fn serve(tools: &Tools<'_>) -> Result<(), ExitError> {
    let ended = CancellationToken::new();
    let serving = async {
        let served = serve_requests(tools).await;
        ended.cancel();
        served
    };
    tokio::join!(serving, tools.watch_open_questions(&ended)).0
}

async fn serve_requests(tools: &Tools<'_>) -> Result<(), ExitError> {
    let signal = stop_signal()?;
    let mut lines = read_lines();
    let mut has_input = true;
    let mut calls = FuturesUnordered::new();
    let mut running: HashMap<String, RunningCall> = HashMap::new();
    loop {
        tokio::select! {
            line = signal.run_until_cancelled(lines.recv()), if has_input => match line.flatten().as_deref().map(parse) {
                None => {
                    has_input = false;
                    let waiting = running.values().filter(|call| call.waits_for_people);
                    waiting.for_each(|call| call.stop.cancel());
                }
                Some(Err((id, error))) => respond(&id, Err(error))?,
                Some(Ok(Incoming::Ignored)) => {}
                Some(Ok(Incoming::Cancel(id))) => {
                    if let Some(call) = running.remove(&id.to_string()) {
                        call.stop.cancel();
                    }
                }
                Some(Ok(Incoming::Request(request))) if request.method != "tools/call" => {
                    respond(&request.id, request.answer(tools, signal.clone()).await)?;
                }
                Some(Ok(Incoming::Request(request))) if calls.len() >= CALLS_MAX => {
                    let why = format!("at most {CALLS_MAX} calls can run at a time");
                    respond(&request.id, Err(error(INTERNAL_ERROR, &why)))?;
                }
                Some(Ok(Incoming::Request(request))) => {
                    let stop = signal.child_token();
                    let waits_for_people = Tools::waits_for_people(&request.params);
                    let call = RunningCall { stop: stop.clone(), waits_for_people };
                    running.insert(request.id.to_string(), call);
                    calls.push(async move { (request.answer(tools, stop).await, request.id) });
                }
            },
            // A cancelled call gets no answer.
            Some((response, id)) = calls.next() => if running.remove(&id.to_string()).is_some() {
                respond(&id, response)?;
            },
            else => return Ok(()),
        }
    }
}

enum Incoming {
    Request(Request),
    /// The client no longer wants the answer to the request with this id.
    Cancel(Value),
    /// An empty line, a response, or another notification.
    Ignored,
}

struct Request {
    id: Value,
    method: String,
    params: Value,
}

/// An error comes with the id that it answers.
fn parse(line: &[u8]) -> Result<Incoming, (Value, Value)> {
    if line.len() > LINE_BYTES_MAX {
        let why = format!("a line can have {LINE_BYTES_MAX} bytes at most");
        return Err((Value::Null, error(INVALID_REQUEST, &why)));
    } else if line.trim_ascii().is_empty() {
        return Ok(Incoming::Ignored);
    }
    let message: Value = serde_json::from_str(&json_text::repair(line))
        .map_err(|why| (Value::Null, error(PARSE_ERROR, &why.to_string())))?;
    let id = message["id"].clone();
    let params = message["params"].clone();
    match (message["method"].as_str(), &id) {
        (Some("notifications/cancelled"), Value::Null) => {
            Ok(Incoming::Cancel(params["requestId"].clone()))
        }
        (Some(_), Value::Null) => Ok(Incoming::Ignored),
        (Some(method), Value::String(_) | Value::Number(_)) => Ok(Incoming::Request(Request {
            method: method.to_owned(),
            id,
            params,
        })),
        (None, _) if message.get("result").or(message.get("error")).is_some() => {
            Ok(Incoming::Ignored)
        }
        _ => Err((
            id,
            error(
                INVALID_REQUEST,
                "a request is one object with an id and a method",
            ),
        )),
    }
}

impl Request {
    async fn answer(&self, tools: &Tools<'_>, stop: CancellationToken) -> Response {
        let version = self.params["_meta"][VERSION_KEY].as_str();
        if let Some(other) = version.filter(|version| *version != STATELESS_VERSION) {
            let mut error = error(UNSUPPORTED_VERSION, "unsupported protocol version");
            error["data"] = json!({"supported": [STATELESS_VERSION], "requested": other});
            return Err(error);
        }
        let server = json!({"name": "chat", "version": env!("CARGO_PKG_VERSION")});
        let mut result = match self.method.as_str() {
            "initialize" => {
                let known = HANDSHAKE_VERSIONS
                    .into_iter()
                    .find(|known| self.params["protocolVersion"] == *known);
                let version = known.unwrap_or(HANDSHAKE_VERSIONS[0]);
                json!({"protocolVersion": version, "serverInfo": server, "capabilities": {"tools": {}}, "instructions": tools::INSTRUCTIONS})
            }
            "server/discover" => {
                json!({"supportedVersions": [STATELESS_VERSION], "capabilities": {"tools": {}}, "instructions": tools::INSTRUCTIONS})
            }
            "ping" => json!({}),
            "tools/list" => json!({"tools": tools.list()}),
            "tools/call" => tools
                .call(&self.params, stop)
                .await
                .map_err(|why| error(INVALID_PARAMS, &why))?,
            _ => return Err(error(METHOD_NOT_FOUND, "this server has only tools")),
        };
        if version.is_some() || self.method == "server/discover" {
            result["resultType"] = json!("complete");
            result["_meta"] = json!({"io.modelcontextprotocol/serverInfo": server});
            if self.method != "tools/call" {
                // The tools depend on the options of this process.
                result["cacheScope"] = json!("private");
                result["ttlMs"] = json!(0);
            }
        }
        Ok(result)
    }
}

fn error(code: i32, message: &str) -> Value {
    json!({"code": code, "message": message})
}

fn respond(id: &Value, response: Response) -> Result<(), ExitError> {
    let message = match response {
        Ok(result) => json!({"jsonrpc": "2.0", "id": id, "result": result}),
        Err(error) => json!({"jsonrpc": "2.0", "id": id, "error": error}),
    };
    print_output(&format!("{message}\n")).map(drop)
}

/// Of an overlong line, only enough arrives to tell that it is too long. The thread ends with the process.
fn read_lines() -> mpsc::Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel(1);
    std::thread::spawn(move || {
        let mut input = std::io::stdin().lock();
        loop {
            let mut line = Vec::new();
            let read = input
                .by_ref()
                .take(LINE_BYTES_MAX as u64 + 1)
                .read_until(b'\n', &mut line);
            if line.len() > LINE_BYTES_MAX && !line.ends_with(b"\n") {
                let _ = input.skip_until(b'\n');
            }
            if read.is_err() || line.is_empty() || sender.blocking_send(line).is_err() {
                return;
            }
        }
    });
    receiver
}
