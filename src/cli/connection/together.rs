//! Sends a session's requests, and waits for their answers. Requests that do not depend on each other leave together, and
//! so take one round trip.

use chat_client::ClientEvent;
use chat_protocol::requests::TypedRequest;
use chat_protocol::{ClientFrame, Refusal, ServerFrame};

use super::asking::Ask;
use super::script_client::{ScriptClient, is_answer};
use crate::cli::process::exit_error::{ExitError, failure};

/// Maximum unanswered requests. A bridge reads no more of one session.
const IN_FLIGHT_MAX: usize = 64;

type Answered<R> = Result<<R as TypedRequest>::Answer, Refusal>;

enum RequestState {
    Unsent,
    Sent(i64),
    /// The connection has broken, so the request waits for the next session.
    Lost,
    Answered(Box<ServerFrame>),
}

impl ScriptClient {
    pub(crate) async fn ask_both<A: TypedRequest, B: TypedRequest>(
        &mut self,
        first: A,
        second: B,
    ) -> Result<(Answered<A>, Answered<B>), ExitError> {
        let [first, second] = self.exchange_array([first.into(), second.into()]).await?;
        Ok((first.into_answer(), second.into_answer()))
    }

    /// Returns the answers in the order of the requests.
    pub(crate) async fn ask_each<R: TypedRequest>(
        &mut self,
        requests: Vec<R>,
    ) -> Result<Vec<Answered<R>>, ExitError> {
        let requests: Vec<ClientFrame> = requests.into_iter().map(Into::into).collect();
        let mut answers = Vec::new();
        for some in requests.chunks(IN_FLIGHT_MAX) {
            let frames = self.exchange_together(some).await?;
            answers.extend(frames.into_iter().map(ServerFrame::into_answer));
        }
        Ok(answers)
    }

    async fn exchange_array<const N: usize>(
        &mut self,
        requests: [ClientFrame; N],
    ) -> Result<[ServerFrame; N], ExitError> {
        let answers = self.exchange_together(&requests).await?;
        Ok(answers.try_into().expect("each request has one answer"))
    }

    /// Returns an answer for each request, which may be an `error`. Sends the unanswered requests again after the
    /// connection has broken. Drops the events that arrive meanwhile.
    async fn exchange_together(
        &mut self,
        requests: &[ClientFrame],
    ) -> Result<Vec<ServerFrame>, ExitError> {
        let mut states = Vec::from_iter(requests.iter().map(|_| RequestState::Unsent));
        while states.iter().any(|state| !state.is_answered()) {
            for (state, request) in states.iter_mut().zip(requests) {
                if let RequestState::Unsent = state {
                    let re = self.client.ask(request.clone()).map_err(failure)?;
                    *state = RequestState::Sent(re);
                }
            }
            update(&mut states, self.receive().await?);
        }
        let answers = states.into_iter().filter_map(RequestState::into_answer);
        Ok(answers.collect())
    }
}

impl Ask for ScriptClient {
    async fn exchange(&mut self, request: ClientFrame) -> Result<ServerFrame, ExitError> {
        let [answer] = self.exchange_array([request]).await?;
        Ok(answer)
    }
}

impl RequestState {
    fn id(&self) -> Option<i64> {
        match self {
            RequestState::Sent(re) => Some(*re),
            _ => None,
        }
    }

    fn is_answered(&self) -> bool {
        matches!(self, RequestState::Answered(_))
    }

    fn into_answer(self) -> Option<ServerFrame> {
        match self {
            RequestState::Answered(frame) => Some(*frame),
            _ => None,
        }
    }
}

fn update(states: &mut [RequestState], event: ClientEvent) {
    let mut states = states.iter_mut();
    match event {
        ClientEvent::Frame(response) => {
            if let Some(state) = states.find(|state| is_answer(response.re.as_ref(), state.id())) {
                *state = RequestState::Answered(Box::new(response.frame));
            }
        }
        ClientEvent::Unanswered { re } => {
            if let Some(state) = states.find(|state| state.id() == Some(re)) {
                *state = RequestState::Lost;
            }
        }
        ClientEvent::Online { .. } => {
            for state in states.filter(|state| matches!(state, RequestState::Lost)) {
                *state = RequestState::Unsent;
            }
        }
        _ => {}
    }
}
