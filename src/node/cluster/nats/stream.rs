//! The requests to JetStream, the part of NATS that stores messages. The chat has one stream, with a subject for each
//! log. The stream is only a way from node to node: it may lose anything, and the nodes' stores remain the truth.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use async_nats::jetstream::consumer::{AckPolicy, DeliverPolicy, PullConsumer, pull};
use async_nats::jetstream::context::{CreateStreamErrorKind, GetStreamErrorKind};
use async_nats::jetstream::message::StreamMessage;
use async_nats::jetstream::stream::{
    self, DiscardPolicy, LastRawMessageErrorKind, RawMessageError, RetentionPolicy, StorageType,
};
use async_nats::jetstream::{self, ErrorCode};
use futures_util::StreamExt;

use super::batch::EventBatch;
use super::broker::Broker;
use super::subjects::{self, KEPT_EVENTS, STREAM};
use crate::node::replicator::Later;
use crate::protocol::{Origin, Seq};

/// The stream forgets a message after this time.
pub const KEPT_FOR: Duration = Duration::from_secs(7 * 24 * 60 * 60);

/// Number of servers that store the stream. With three, it works while one is down.
const REPLICAS: usize = 3;

/// Time that JetStream has to answer a request, or to acknowledge a message.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// A copy of the stream counts as missing if its server has been silent for this long.
const REPLICA_SILENT: Duration = Duration::from_secs(10);

/// NATS deletes a consumer that has not been used for this long, for example because its node was killed.
const CONSUMER_IDLE_MAX: Duration = Duration::from_secs(30);

/// Number of messages that a consumer fetches at a time: 16 MiB at most.
const FETCH_MESSAGES: usize = 64;

/// Why the node cannot use the stream. The text is one line for the operator.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StreamProblem {
    /// The operator has to change NATS or the stream.
    #[error("{0}")]
    Misconfigured(String),
    /// The problem may end by itself, for example when the servers have elected a leader.
    #[error("the NATS stream {STREAM} is not available: {0}")]
    Unavailable(String),
}

fn unavailable(reason: impl Display) -> StreamProblem {
    StreamProblem::Unavailable(reason.to_string())
}

/// The state of a stream that the node can use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StreamHealth {
    /// The time of the stream's creation in nanoseconds. It changes if the stream is deleted and made again.
    pub created: i128,
    /// The servers that should have a copy of the stream and do not answer.
    pub silent_servers: Vec<String>,
}

#[derive(Clone)]
pub struct EventStream {
    broker: Broker,
    jetstream: jetstream::Context,
}

/// A short-lived consumer, which reads one log's batches from the stream.
pub struct StreamReader {
    stream: EventStream,
    consumer: PullConsumer,
}

impl EventStream {
    pub fn new(broker: Broker) -> EventStream {
        let mut jetstream = jetstream::new(broker.client.clone());
        jetstream.set_timeout(REQUEST_TIMEOUT);
        EventStream { broker, jetstream }
    }

    /// Checks the server and the stream's settings. Creates the stream if it does not exist.
    pub async fn check(&self) -> Result<StreamHealth, StreamProblem> {
        self.check_connected()?;
        self.broker
            .check_server()
            .map_err(StreamProblem::Misconfigured)?;
        let stream = match self.jetstream.get_stream(STREAM).await {
            Ok(stream) => stream,
            Err(error) => match error.kind() {
                GetStreamErrorKind::JetStream(error)
                    if error.error_code() == ErrorCode::STREAM_NOT_FOUND =>
                {
                    self.create().await?
                }
                GetStreamErrorKind::JetStream(error) => return Err(problem_of(&error)),
                _ if !self.broker.client.server_info().jetstream => return Err(no_jetstream()),
                _ => return Err(unavailable("JetStream does not answer")),
            },
        };
        let info = stream.cached_info();
        check_config(&info.config).map_err(StreamProblem::Misconfigured)?;
        let replicas = info.cluster.iter().flat_map(|cluster| &cluster.replicas);
        let silent = replicas.filter(|replica| {
            replica.offline || (!replica.current && replica.active > REPLICA_SILENT)
        });
        Ok(StreamHealth {
            created: info.created.unix_timestamp_nanos(),
            silent_servers: silent.map(|replica| replica.name.clone()).collect(),
        })
    }

    async fn create(&self) -> Result<stream::Stream, StreamProblem> {
        let created = self.jetstream.create_stream(stream_config()).await;
        let stream = created.map_err(|error| match error.kind() {
            CreateStreamErrorKind::JetStream(error) => problem_of(&error),
            _ => unavailable("JetStream does not answer"),
        })?;
        tracing::info!(stream = STREAM, "the node has created the NATS stream");
        Ok(stream)
    }

    /// Publishes a batch for the other nodes and for the stream. Returns a future for the stream's acknowledgement.
    pub async fn append(
        &self,
        batch: &EventBatch,
    ) -> Result<Later<Result<(), StreamProblem>>, StreamProblem> {
        self.check_connected()?;
        let subject = subjects::kept_events(batch.origin());
        let message = self.broker.cipher.seal(&subject, &batch.to_json());
        let message = message.ok_or_else(|| unavailable("the system gives no random numbers"))?;
        let ack = self
            .jetstream
            .publish(subject, message)
            .await
            .map_err(unavailable)?;
        Ok(Box::pin(async move {
            ack.await.map(|_| ()).map_err(unavailable)
        }))
    }

    /// Returns the stream's subjects, each with its number of messages.
    pub async fn subjects(&self) -> Result<BTreeMap<String, usize>, StreamProblem> {
        let stream = self.stream().await?;
        let mut subjects = stream
            .info_with_subjects(KEPT_EVENTS)
            .await
            .map_err(unavailable)?;
        let mut all = BTreeMap::new();
        while let Some(next) = subjects.next().await {
            let (subject, messages) = next.map_err(unavailable)?;
            all.insert(subject, messages);
        }
        Ok(all)
    }

    /// Returns a subject's last batch; `None` if there is no message, or if no node of this cluster has made it.
    pub async fn last_batch(&self, subject: &str) -> Result<Option<EventBatch>, StreamProblem> {
        let message = self.last_message(subject).await?;
        Ok(message.and_then(|message| self.open(subject, &message.payload)))
    }

    /// Starts to read the log `origin` at the batch with the event `seq`. Returns `None` if the stream does not have
    /// this event yet, or has forgotten it.
    pub async fn read_from(
        &self,
        origin: &Origin,
        seq: Seq,
    ) -> Result<Option<StreamReader>, StreamProblem> {
        let subject = subjects::kept_events(origin);
        let Some(start_sequence) = self.find(&subject, seq).await? else {
            return Ok(None);
        };
        let config = pull::Config {
            filter_subject: subject,
            deliver_policy: DeliverPolicy::ByStartSequence { start_sequence },
            ack_policy: AckPolicy::None,
            inactive_threshold: CONSUMER_IDLE_MAX,
            memory_storage: true,
            num_replicas: 1,
            ..pull::Config::default()
        };
        let consumer = self
            .jetstream
            .create_consumer_on_stream(config, STREAM)
            .await;
        Ok(Some(StreamReader {
            stream: self.clone(),
            consumer: consumer.map_err(unavailable)?,
        }))
    }

    /// Returns the stream's number at which to start reading the subject, in order to get the event `seq`. The stream's numbers say
    /// nothing about events, so this is a binary search.
    async fn find(&self, subject: &str, seq: Seq) -> Result<Option<u64>, StreamProblem> {
        let reaches = |message: &StreamMessage| {
            self.open(subject, &message.payload)
                .filter(|batch| batch.last() >= seq)
        };
        let Some(last) = self.last_message(subject).await? else {
            return Ok(None);
        };
        let Some(mut found) = reaches(&last) else {
            return Ok(None);
        };
        let stream = self.stream().await?;
        let (mut low, mut high) = (1, last.sequence);
        while low < high && found.first() > seq {
            let middle = low + (high - low) / 2;
            let next = stream
                .get_first_raw_message_by_subject(subject, middle)
                .await;
            let Some(next) = if_found(next)? else {
                return Ok(None);
            };
            match reaches(&next) {
                Some(batch) => (high, found) = (middle, batch),
                None => low = next.sequence.max(middle) + 1,
            }
        }
        // If the batch begins later, the event's own batch was lost on its way and follows further on, unless the stream
        // had acknowledged the event before.
        let is_forgotten = found.first() > seq && found.acknowledged >= seq;
        Ok((!is_forgotten).then_some(high))
    }

    async fn last_message(&self, subject: &str) -> Result<Option<StreamMessage>, StreamProblem> {
        if_found(
            self.stream()
                .await?
                .get_last_raw_message_by_subject(subject)
                .await,
        )
    }

    async fn stream(&self) -> Result<stream::Stream<()>, StreamProblem> {
        self.check_connected()?;
        self.jetstream
            .get_stream_no_info(STREAM)
            .await
            .map_err(unavailable)
    }

    fn check_connected(&self) -> Result<(), StreamProblem> {
        match self.broker.is_connected() {
            true => Ok(()),
            false => Err(unavailable(format!(
                "no server answers ({})",
                self.broker.servers()
            ))),
        }
    }

    fn open(&self, subject: &str, message: &[u8]) -> Option<EventBatch> {
        EventBatch::parse(&self.broker.cipher.open(subject, message)?)
    }
}

impl StreamReader {
    /// Returns the next batches; none at the end of the subject.
    pub async fn next_batches(&self) -> Result<Vec<EventBatch>, StreamProblem> {
        let fetch = self.consumer.fetch().max_messages(FETCH_MESSAGES);
        let mut messages = fetch.messages().await.map_err(unavailable)?;
        let mut batches = Vec::new();
        while let Some(message) = tokio::time::timeout(REQUEST_TIMEOUT, messages.next())
            .await
            .map_err(unavailable)?
        {
            let message = message.map_err(unavailable)?;
            batches.extend(self.stream.open(&message.subject, &message.payload));
        }
        Ok(batches)
    }

    /// Deletes the consumer. If that fails, NATS deletes it after [`CONSUMER_IDLE_MAX`].
    pub async fn close(self) {
        let name = &self.consumer.cached_info().name;
        let _ = self
            .stream
            .jetstream
            .delete_consumer_from_stream(name, STREAM)
            .await;
    }
}

fn if_found(
    answer: Result<StreamMessage, RawMessageError>,
) -> Result<Option<StreamMessage>, StreamProblem> {
    match answer {
        Ok(message) => Ok(Some(message)),
        Err(error) if error.kind() == LastRawMessageErrorKind::NoMessageFound => Ok(None),
        Err(error) => Err(unavailable(error)),
    }
}

fn stream_config() -> stream::Config {
    stream::Config {
        name: STREAM.to_owned(),
        subjects: vec![KEPT_EVENTS.to_owned()],
        retention: RetentionPolicy::Limits,
        storage: StorageType::File,
        max_age: KEPT_FOR,
        num_replicas: REPLICAS,
        ..stream::Config::default()
    }
}

/// Checks that an existing stream keeps messages as `copies` promises. Other settings are the operator's choice.
fn check_config(config: &stream::Config) -> Result<(), String> {
    let recreate = format!("delete it (nats stream rm {STREAM}), and the nodes make a new one");
    let wrong = if config.num_replicas < REPLICAS {
        let replicas = config.num_replicas;
        format!(
            "has {replicas} of {REPLICAS} replicas: run nats stream edit {STREAM} --replicas {REPLICAS}"
        )
    } else if config.retention != RetentionPolicy::Limits {
        format!(
            "deletes messages that have been read, so its retention is not \"limits\": {recreate}"
        )
    } else if config.max_age != KEPT_FOR {
        let kept = match config.max_age.as_secs() {
            0 => "for ever".to_owned(),
            seconds => format!("for {seconds} s"),
        };
        format!("keeps messages {kept}, not for a week: run nats stream edit {STREAM} --max-age 7d")
    } else if config.discard == DiscardPolicy::Old
        && (config.max_bytes > 0 || config.max_messages > 0)
        || config.max_messages_per_subject > 0
    {
        format!("has a limit at which it deletes messages before their week is over: {recreate}")
    } else if config.storage != StorageType::File {
        format!("is kept in memory, not in files: {recreate}")
    } else if config.subjects != [KEPT_EVENTS] {
        format!("has other subjects than {KEPT_EVENTS}: {recreate}")
    } else {
        return Ok(());
    };
    Err(format!("the NATS stream {STREAM} {wrong}"))
}

fn problem_of(error: &jetstream::Error) -> StreamProblem {
    match error.error_code() {
        ErrorCode::JETSTREAM_NOT_ENABLED | ErrorCode::JETSTREAM_NOT_ENABLED_FOR_ACCOUNT => {
            no_jetstream()
        }
        ErrorCode::STREAM_REPLICAS_NOT_SUPPORTED => StreamProblem::Misconfigured(format!(
            "NATS is a single server, and the stream needs {REPLICAS} replicas: run a cluster of {REPLICAS} servers"
        )),
        ErrorCode::STREAM_SUBJECT_OVERLAP => StreamProblem::Misconfigured(format!(
            "another NATS stream has the subjects {KEPT_EVENTS}: give the chat its own account"
        )),
        ErrorCode::CLUSTER_NO_PEERS => unavailable(format!(
            "it needs {REPLICAS} replicas, and fewer servers with JetStream and free space are up"
        )),
        _ => unavailable(error),
    }
}

fn no_jetstream() -> StreamProblem {
    StreamProblem::Misconfigured(
        "NATS has no JetStream for this user: enable it on the servers and for the account"
            .to_owned(),
    )
}
