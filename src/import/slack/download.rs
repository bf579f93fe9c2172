//! Downloads the files to which an export only links. Each gets its id as its name in the operator's folder, so a later
//! run fetches only what is missing.

use std::collections::HashMap;
use std::fs::{self, DirBuilder, File};
use std::io::{IsTerminal, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use chat_common::outbound::{self, Destination, DestinationError, parse_network};
use futures_util::{StreamExt, stream};
use http::header::{AUTHORIZATION, CONTENT_RANGE, CONTENT_TYPE, LOCATION, RANGE};
use http::{HeaderMap, HeaderValue, StatusCode};
use http_body_util::BodyExt;
use tokio::time::{sleep, timeout};
use url::Url;

use super::shared_file::{SharedFile, without_tokens};
use crate::host::{Host, ImportError, usage_error};
use crate::ids;
use crate::options::Import;
use crate::upload::ProgressLine;
use chat_protocol::files::count;

/// Only these domains and their subdomains get a token, and only by https.
const SLACK_DOMAINS: [&str; 2] = ["slack.com", "slack-gov.com"];

/// Slack limits the rate of downloads, so more at a time would only wait.
const AT_A_TIME: usize = 4;
const REDIRECTS_MAX: usize = 5;

/// A file is tried this often in one run. Each try goes on where the last one broke off.
const TRIES: u32 = 3;
const PAUSE: Duration = Duration::from_millis(500);

/// The longest pause that a server can ask for, and the longest silence.
const WAIT_MAX: Duration = Duration::from_secs(60);

/// After so many failures in a row that may pass, the network or the token is at fault, and the other files would fail too.
const FAILURES_IN_A_ROW_MAX: usize = 50;

/// Without a terminal, the progress is printed this often.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) struct Downloader {
    folder: PathBuf,
    allow: Vec<String>,
    /// The value of the header `Authorization`.
    token: Option<HeaderValue>,
}

pub(super) enum Failure {
    TooLarge,
    /// The server no longer has the file.
    Gone,
    /// The operator has to change something.
    Refused(String),
    /// Another try may succeed, after the pause that the server has asked for.
    Passing(String, Option<Duration>),
}

impl Downloader {
    /// Returns `None` without `--download`.
    pub(crate) fn new(options: &Import) -> Result<Option<Downloader>, ImportError> {
        let Some(folder) = options.download.clone() else {
            return Ok(None);
        };
        for network in &options.allow {
            parse_network(network).map_err(|error| usage_error(format!("--allow: {error}")))?;
        }
        let token = options
            .slack_token_file
            .as_deref()
            .map(read_token)
            .transpose()?;
        let allow = options.allow.clone();
        Ok(Some(Downloader {
            folder,
            allow,
            token,
        }))
    }

    /// Returns where the complete file is, or will be.
    pub(super) fn path_of(&self, file: &SharedFile) -> PathBuf {
        let is_safe =
            file.id.len() <= 64 && file.id.bytes().all(|byte| byte.is_ascii_alphanumeric());
        if is_safe {
            self.folder.join(&file.id)
        } else {
            self.folder.join(ids::nonce(&[&file.id]).as_str())
        }
    }

    /// Returns the failures, by the ids of the files.
    pub(super) async fn fetch_all(
        &self,
        files: &[&SharedFile],
        bytes_max: u64,
        host: &impl Host,
    ) -> Result<HashMap<String, Failure>, ImportError> {
        // The files of private channels are in it too.
        let created = DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&self.folder);
        created.map_err(|error| {
            usage_error(format!("--download {}: {error}", self.folder.display()))
        })?;
        let fetch = async |file: &SharedFile| (file.id.clone(), self.fetch(file, bytes_max).await);
        let mut results = stream::iter(files)
            .map(|file| fetch(file))
            .buffer_unordered(AT_A_TIME);
        let mut failures = HashMap::new();
        let mut done = 0;
        let mut bytes = 0;
        let mut in_a_row = 0;
        let progress = ProgressLine;
        let mut printed = Instant::now();
        while in_a_row < FAILURES_IN_A_ROW_MAX
            && let Some((id, result)) = results.next().await
        {
            in_a_row = if matches!(result, Err(Failure::Passing(..))) {
                in_a_row + 1
            } else {
                0
            };
            match result {
                Ok(size) => {
                    done += 1;
                    bytes += size;
                }
                Err(failure) => drop(failures.insert(id, failure)),
            }
            let line = format!(
                "downloaded: {}; to go: {}",
                count(done, bytes),
                files.len() - done - failures.len()
            );
            progress.show(&line);
            if printed.elapsed() > PROGRESS_INTERVAL && !std::io::stderr().is_terminal() {
                host.notice(&line);
                printed = Instant::now();
            }
        }
        for file in files.iter().filter(|file| !self.path_of(file).exists()) {
            let untried = || Failure::Passing("not tried, after many failures".to_owned(), None);
            failures.entry(file.id.clone()).or_insert_with(untried);
        }
        Ok(failures)
    }

    /// Returns the file's size.
    async fn fetch(&self, file: &SharedFile, bytes_max: u64) -> Result<u64, Failure> {
        let path = self.path_of(file);
        let part = path.with_extension("part");
        let mut tries = 1;
        let size = loop {
            match self.continue_part(file, &part, bytes_max).await {
                Err(Failure::Passing(_, asked)) if tries < TRIES => {
                    sleep(asked.unwrap_or(PAUSE * tries).min(WAIT_MAX)).await;
                    tries += 1;
                }
                Err(Failure::TooLarge) => {
                    let _ = fs::remove_file(&part);
                    return Err(Failure::TooLarge);
                }
                result => break result?,
            }
        };
        fs::rename(&part, &path).map_err(unwritable)?;
        Ok(size)
    }

    async fn continue_part(
        &self,
        file: &SharedFile,
        part: &Path,
        bytes_max: u64,
    ) -> Result<u64, Failure> {
        let held = fs::metadata(part).map_or(0, |metadata| metadata.len());
        let (head, mut body) = self
            .request(file.download.as_deref().unwrap_or_default(), held)
            .await?
            .into_parts();
        let header = |name| {
            head.headers
                .get(name)
                .and_then(|header| header.to_str().ok())
                .unwrap_or_default()
        };
        let mut size = match head.status {
            StatusCode::OK => 0,
            StatusCode::PARTIAL_CONTENT
                if header(CONTENT_RANGE).starts_with(&format!("bytes {held}-")) =>
            {
                held
            }
            StatusCode::PARTIAL_CONTENT | StatusCode::RANGE_NOT_SATISFIABLE => {
                let _ = fs::remove_file(part);
                return Err(passing("the server does not continue the file"));
            }
            status => return Err(refusal(status, &head.headers)),
        };
        let mut out = File::options()
            .create(true)
            .append(true)
            .open(part)
            .map_err(unwritable)?;
        out.set_len(size).map_err(unwritable)?;
        while let Some(frame) = timeout(WAIT_MAX, body.frame())
            .await
            .map_err(|_| silent())?
        {
            let data = frame
                .map_err(|_| passing("the connection broke off"))?
                .into_data()
                .unwrap_or_default();
            size += data.len() as u64;
            if size > bytes_max {
                return Err(Failure::TooLarge);
            }
            out.write_all(&data).map_err(unwritable)?;
        }
        let is_page = header(CONTENT_TYPE).starts_with("text/html");
        if (is_page && !file.may_be_page()) || !file.matches(&File::open(part).map_err(unwritable)?)
        {
            let _ = fs::remove_file(part);
            return Err(if is_page {
                needs_token("the server sends a page instead")
            } else {
                Failure::Refused(format!(
                    "the server sends {size} bytes, which is not the size in the export"
                ))
            });
        }
        out.sync_all().map_err(unwritable)?;
        Ok(size)
    }

    /// Follows redirects. Each address is checked, and decides anew about the tokens.
    async fn request(&self, address: &str, from: u64) -> Result<outbound::Download, Failure> {
        let invalid = |_| Failure::Refused("the address is not valid".to_owned());
        let mut url = Url::parse(address).map_err(invalid)?;
        for _ in 0..=REDIRECTS_MAX {
            let (address, mut headers) = self.with_tokens(&url);
            let destination = Destination::parse(&address, &self.allow);
            let destination = destination.map_err(|_| {
                Failure::Refused("the address is not an http or https URL".to_owned())
            })?;
            if from > 0 {
                headers.extend(
                    HeaderValue::try_from(format!("bytes={from}-")).map(|range| (RANGE, range)),
                );
            }
            let response = timeout(WAIT_MAX, outbound::download(&destination, headers)).await;
            let response =
                response
                    .map_err(|_| silent())?
                    .map_err(|error| match error.downcast_ref() {
                        Some(DestinationError::NotAllowed(_)) => {
                            Failure::Refused(error.to_string())
                        }
                        _ => passing(&error.to_string()),
                    })?;
            let location = response
                .headers()
                .get(LOCATION)
                .and_then(|header| header.to_str().ok());
            match location.filter(|_| response.status().is_redirection()) {
                Some(location) => url = url.join(location).map_err(invalid)?,
                None => return Ok(response),
            }
        }
        Err(Failure::Refused(
            "the server redirects too often".to_owned(),
        ))
    }

    /// Returns the address and the headers of a request.
    fn with_tokens(&self, url: &Url) -> (String, HeaderMap) {
        let host = url.domain().unwrap_or_default();
        let is_in = |domain: &&str| {
            host.strip_suffix(domain)
                .is_some_and(|prefix| prefix.is_empty() || prefix.ends_with('.'))
        };
        if url.scheme() == "https" && url.port().is_none() && SLACK_DOMAINS.iter().any(is_in) {
            (
                url.to_string(),
                HeaderMap::from_iter(self.token.clone().map(|token| (AUTHORIZATION, token))),
            )
        } else {
            (without_tokens(url.as_str()), HeaderMap::new())
        }
    }
}

fn read_token(path: &Path) -> Result<HeaderValue, ImportError> {
    let wrong = |why: &str| usage_error(format!("--slack-token-file {}: {why}", path.display()));
    let text = chat_common::text_file::read(path).map_err(|error| wrong(&error.to_string()))?;
    let value = HeaderValue::try_from(format!("Bearer {}", text.trim())).ok();
    let value = value.filter(|_| text.trim().starts_with("xox"));
    let mut value =
        value.ok_or_else(|| wrong("expected one token of Slack, which begins with xox"))?;
    value.set_sensitive(true);
    Ok(value)
}

fn refusal(status: StatusCode, headers: &HeaderMap) -> Failure {
    let answer = format!("the server answers {status}");
    match status {
        StatusCode::NOT_FOUND | StatusCode::GONE => Failure::Gone,
        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => needs_token(&answer),
        _ if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS => {
            Failure::Passing(answer, outbound::retry_after(headers, SystemTime::now()))
        }
        _ => Failure::Refused(answer),
    }
}

fn needs_token(what: &str) -> Failure {
    Failure::Refused(format!(
        "{what}, so it needs a newer export or --slack-token-file"
    ))
}

fn passing(why: &str) -> Failure {
    Failure::Passing(why.to_owned(), None)
}

fn silent() -> Failure {
    passing("the server does not answer")
}

fn unwritable(error: std::io::Error) -> Failure {
    Failure::Refused(format!(
        "the folder of --download cannot be written ({error})"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_go_only_to_slacks_hosts_and_only_encrypted() {
        let downloader = Downloader {
            folder: PathBuf::new(),
            allow: Vec::new(),
            token: Some(HeaderValue::from_static("Bearer xoxb-1")),
        };
        for (origin, is_slack) in [
            ("https://files.slack.com", true),
            ("https://Slack.com:443", true),
            ("http://files.slack.com", false),
            ("https://files.slack.com:8443", false),
            ("https://files.slack.com.example.org", false),
            ("https://files.slack.com@example.org", false),
            ("https://notslack.com", false),
        ] {
            let url = Url::parse(&format!("{origin}/f?t=xoxe-2")).unwrap();
            let (address, headers) = downloader.with_tokens(&url);
            assert_eq!(address.contains("xoxe"), is_slack, "{origin}");
            assert_eq!(headers.contains_key(AUTHORIZATION), is_slack, "{origin}");
        }
    }
}
