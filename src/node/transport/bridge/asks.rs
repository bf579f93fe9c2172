//! Answers the questions that a web bridge itself asks, beside the frames of its sessions.

use std::future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_common::starttls::address_proof;
use chat_protocol::bridge::asks::{
    AddressProof, Ask, AskLine, CalendarText, ErasedUsers, OPEN_ASKS_MAX, encode_refusal,
    too_many_asks,
};
use chat_protocol::health::{AlarmCount, BridgeReport, BridgeStatus, ClusterView, Presence};
use chat_protocol::time::days;
use chat_protocol::{ErrorCode, Refusal};
use tokio::task::JoinHandle;

use super::link::BridgeLink;
use crate::features::paging::{self, Button};
use crate::features::sign_in;
use crate::shared::{Shared, health_reports};

/// The own name of a bridge that is gone may pass to a stranger, so browsers lose it after this time.
const NAME_KEPT: Duration = days(7);

/// The number of a question, and the task that answers it. A task of its own goes on while the link's output is full,
/// and so never holds a lock for long.
pub(super) type RunningAsk = (u32, JoinHandle<Result<String, Refusal>>);

impl BridgeLink {
    pub(super) fn start_ask(&mut self, line: &AskLine<'_>) {
        let ask = match serde_json::from_str(line.json) {
            Ok(_) if self.asks.len() >= OPEN_ASKS_MAX => Err(too_many_asks()),
            Ok(ask) => Ok(ask),
            Err(error) => Err(Refusal::new(
                ErrorCode::BadFrame,
                format!("the node cannot read the bridge's question: {error}"),
            )),
        };
        match ask {
            Ok(mut ask) => {
                if let Ask::Report { bridge, .. } = &mut ask {
                    self.take_report(bridge.take());
                }
                let answering = answer(Arc::clone(&self.shared), ask, self.is_secure);
                let task = self.shared.tasks.spawn_boxed(answering);
                self.asks.push((line.number, task));
            }
            Err(refusal) => self.send_ask_answer(line.number, Err(refusal)),
        }
    }

    fn take_report(&self, report: Option<Box<BridgeReport>>) {
        let Some(report) = report else { return };
        let is_stopping = report.is_stopping;
        if self.bridge.set_report(*report) {
            if is_stopping {
                // The link, and with it the report, may be gone at the next tick.
                health_reports::judge_health(&self.shared);
            }
            self.shared.health.changed.notify_one();
        }
    }

    pub(super) fn send_ask_answer(&mut self, number: u32, answer: Result<String, Refusal>) {
        let json = &answer.unwrap_or_else(encode_refusal);
        AskLine { number, json }.write(self.output.buffer());
    }
}

async fn answer(shared: Arc<Shared>, ask: Ask, is_link_secure: bool) -> Result<String, Refusal> {
    match ask {
        Ask::SignOn(mut request) => {
            request.secure &= is_link_secure;
            Ok(sign_in::sign_on(&shared, &request).await?.encode())
        }
        Ask::SshKey(_) | Ask::Proof { .. } if !is_link_secure => Err(Refusal::new(
            ErrorCode::Forbidden,
            "others could read a token on the way between the bridge and this node",
        )),
        Ask::SshKey(request) => Ok(sign_in::ssh_key(&shared, &request).await?.encode()),
        Ask::Proof { challenge } => {
            let proof = address_proof::prove(&shared.config.secret, &challenge);
            Ok(serde_json::json!(AddressProof { proof }).to_string())
        }
        Ask::Acknowledge { token } => {
            let answer = paging::press_button(&shared, Button::Acknowledge, &token.0).await?;
            Ok(serde_json::json!(answer).to_string())
        }
        Ask::Snooze { token } => {
            let answer = paging::press_button(&shared, Button::Snooze, &token.0).await?;
            Ok(serde_json::json!(answer).to_string())
        }
        Ask::Calendar { token } => {
            let ics = paging::subscribed_calendar(&shared, &token.0).await?.ics;
            Ok(serde_json::json!(CalendarText { ics }).to_string())
        }
        Ask::Erased { known } => {
            let mut users = Vec::from_iter(shared.people_to_erase().iter().cloned());
            users.sort_unstable();
            let digest = blake3::hash(serde_json::json!(users).to_string().as_bytes()).to_string();
            users.retain(|_| digest != known);
            Ok(serde_json::json!(ErasedUsers { digest, users }).to_string())
        }
        Ask::Report { fresh, .. } => {
            Ok(serde_json::json!(cluster_view(&shared, fresh).await).to_string())
        }
    }
}

async fn cluster_view(shared: &Shared, fresh: bool) -> ClusterView {
    let mut bridges = shared.metrics.bridges.reports();
    if fresh {
        shared.health.peers.fresh().await;
        bridges.extend(
            shared
                .health
                .peers
                .last()
                .into_iter()
                .flat_map(|report| report.bridges),
        );
    }
    let health = lock(&shared.health.latest).clone();
    let is_recent = |bridge: &&BridgeStatus| {
        bridge.state == Presence::Up || health.time.since(bridge.since) < NAME_KEPT
    };
    let named = health.bridges.iter().filter(is_recent);
    ClusterView {
        alarms: AlarmCount::of(&health.alarms),
        own_origins: Vec::from_iter(named.filter_map(|bridge| bridge.own_origin.clone())),
        orders: bridges
            .into_iter()
            .filter_map(|bridge| bridge.order)
            .collect(),
    }
}

/// Waits until one of the questions has its answer, and takes it out of the list.
pub(super) async fn next_answer(asks: &mut Vec<RunningAsk>) -> (u32, Result<String, Refusal>) {
    future::poll_fn(|context| {
        for at in 0..asks.len() {
            if let Poll::Ready(ended) = Pin::new(&mut asks[at].1).poll(context) {
                let failed = |_| Err(Refusal::new(ErrorCode::Internal, "the node has failed"));
                return Poll::Ready((asks.swap_remove(at).0, ended.unwrap_or_else(failed)));
            }
        }
        Poll::Pending
    })
    .await
}
