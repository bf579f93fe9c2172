//! Sends mail through the operator's SMTP server.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use chat_common::authorities;
use chat_common::dial::{explain_certificate, is_loopback};
use chat_common::outbound::BoxError;
use chat_protocol::Refusal;
use chat_protocol::notify::TargetText;
use chat_protocol::text::clean;
use lettre::message::Mailbox;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, CertificateStore, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::transport::smtp::{self, SmtpTransport};
use lettre::{Address, Message, Transport};
use percent_encoding::percent_decode_str;
use url::{Host, Url};

use super::{Failure, FailureKind, Sending};
use crate::features::notifications::content::{Content, Excerpt};
use crate::features::notifications::options::MailOptions;

/// Maximum messages that one mail lists. It counts the others.
const LISTED_MAX: usize = 50;

/// Maximum characters of a page's text in a subject.
const SUBJECT_TEXT_CHARS_MAX: usize = 60;

/// Maximum bytes of an address, by RFC 5321.
const ADDRESS_BYTES_MAX: usize = 254;

/// The codes by which a server asks for a login, or refuses it.
const LOGIN_CODES: [u16; 3] = [530, 534, 535];

/// The time for each step of a mail. RFC 5321 (4.5.3.2) asks for five minutes, and for ten after the text: a client
/// that gives up then has sent the mail, and sends it again.
const STEP_LIMIT: Duration = Duration::from_secs(600);

/// The same for a test, for which somebody waits. Postfix may hold its greeting back for six seconds.
const TEST_STEP_LIMIT: Duration = Duration::from_secs(20);

#[derive(Clone)]
pub struct MailServer {
    host: String,
    port: u16,
    encryption: Encryption,
    login: Option<Credentials>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Encryption {
    FromTheStart,
    StartTls,
    /// For a server on this machine, which may take a login only by STARTTLS. Nobody can be in between, so any
    /// certificate will do.
    IfOffered,
    None,
}

impl FromStr for MailServer {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<MailServer, &'static str> {
        let wrong = "expected smtp://HOST:PORT or smtps://USER:PASSWORD@HOST; in a password, write / as %2F, ? as %3F and # as %23";
        let url = Url::parse(text).map_err(|_| wrong)?;
        let host = url.host_str().filter(|host| !host.is_empty());
        let host = host.filter(|_| url.path().len() <= 1).ok_or(wrong)?;
        let (encryption, port) = match (url.scheme(), url.query()) {
            ("smtps", None) => (Encryption::FromTheStart, 465),
            ("smtp", None) if !is_loopback(&format!("{host}:25")) => (Encryption::StartTls, 587),
            ("smtp", Some("tls=required")) => (Encryption::StartTls, 587),
            ("smtp", None) if url.password().is_some() || url.port() == Some(587) => {
                (Encryption::IfOffered, 25)
            }
            ("smtp", None | Some("tls=off")) => (Encryption::None, 25),
            _ => return Err(wrong),
        };
        let decode = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
        let login = |password| Credentials::new(decode(url.username()), decode(password));
        if url.password().is_none() && !url.username().is_empty() {
            return Err(wrong);
        }
        Ok(MailServer {
            host: host.trim_matches(['[', ']']).to_owned(),
            port: url.port().unwrap_or(port),
            encryption,
            login: url.password().map(login),
        })
    }
}

/// Leaves out the login.
impl fmt::Debug for MailServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{} {:?}", self.host, self.port, self.encryption)
    }
}

impl MailServer {
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Blocks until the server has taken the mail. `limit` is the time for each step. An error comes with
    /// whether the server refuses the chat itself, and not only this mail.
    fn send(
        &self,
        mail: &Message,
        own_domain: String,
        limit: Duration,
    ) -> Result<(), (smtp::Error, bool)> {
        let transport = self
            .transport(own_domain, limit)
            .map_err(|error| (error, false))?;
        transport.send(mail).map(drop).map_err(|error| {
            let is_login_code = error
                .status()
                .is_some_and(|code| LOGIN_CODES.contains(&code.into()));
            // The library does not say which step was refused, so this repeats those before the mail.
            let refuses_login = || {
                transport
                    .test_connection()
                    .is_err_and(|error| error.is_permanent())
            };
            let refuses_chat = error.is_permanent() && (is_login_code || refuses_login());
            (error, refuses_chat)
        })
    }

    /// Describes an error for the operator.
    fn explain(&self, error: &smtp::Error) -> String {
        let hint = match (self.encryption, self.port) {
            _ if error.status().is_some() => "",
            (Encryption::FromTheStart, 25 | 587) => {
                "; this port usually needs smtp://, and not smtps://"
            }
            (Encryption::FromTheStart, _) => "",
            (_, 465) => "; port 465 usually needs smtps://",
            _ => "",
        };
        let text = if error.is_timeout() {
            "the server does not answer in time".to_owned()
        } else {
            clean(&explain_certificate(&error.to_string()), false)
        };
        text + hint
    }

    fn transport(&self, own_domain: String, limit: Duration) -> Result<SmtpTransport, smtp::Error> {
        let parameters = || {
            let mut builder =
                TlsParameters::builder(self.host.clone()).certificate_store(CertificateStore::None);
            for root in authorities::certificates() {
                builder = builder.add_root_certificate(Certificate::from_der(root.to_vec())?);
            }
            builder
                .dangerous_accept_invalid_certs(self.encryption == Encryption::IfOffered)
                .build()
        };
        let tls = match self.encryption {
            Encryption::FromTheStart => Tls::Wrapper(parameters()?),
            Encryption::StartTls => Tls::Required(parameters()?),
            Encryption::IfOffered => Tls::Opportunistic(parameters()?),
            Encryption::None => Tls::None,
        };
        let mut transport = SmtpTransport::builder_dangerous(&self.host)
            .port(self.port)
            .tls(tls)
            .hello_name(ClientId::Domain(own_domain))
            .timeout(Some(limit));
        if let Some(login) = &self.login {
            transport = transport.credentials(login.clone());
        }
        Ok(transport.build())
    }
}

/// Returns the address without white space around it. Its domain must be a name with a dot, so that no member can
/// write to the mail server's own users, or have it connect to an address of their choice.
pub fn check_mail_address(text: &str) -> Result<String, Refusal> {
    let address = text.trim().parse::<Address>().ok().filter(|address| {
        let sent = with_ascii_domain(address);
        let ending = sent.domain().rsplit_once('.').unwrap_or_default().1;
        ending.starts_with(|first: char| first.is_ascii_alphabetic())
            && !sent.user().contains(['"', '%', '!'])
            && sent.to_string().len() <= ADDRESS_BYTES_MAX
    });
    let address = address.filter(|_| text.len() <= ADDRESS_BYTES_MAX);
    let address =
        address.ok_or_else(|| Refusal::field("to", "is not an address like ann@example.org"));
    Ok(address?.to_string())
}

/// Spells a domain such as `bücher.example` as `xn--bcher-kva.example` (IDNA), because many servers take only ASCII.
fn with_ascii_domain(address: &Address) -> Address {
    let encoded = match Host::parse(address.domain()) {
        Ok(Host::Domain(domain)) if !address.domain().is_ascii() => {
            Address::new(address.user(), domain).ok()
        }
        Ok(_) | Err(_) => None,
    };
    encoded.unwrap_or_else(|| address.clone())
}

/// Connects and signs in, but sends nothing. An error comes with whether trying again is of no use.
pub async fn check_server(options: &MailOptions, limit: Duration) -> Result<(), (String, bool)> {
    let checking =
        move |server: &MailServer, domain| server.transport(domain, limit)?.test_connection();
    match in_thread(options, checking).await {
        Ok(Err(error)) => Err((options.server.explain(&error), error.is_permanent())),
        Ok(Ok(_)) | Err(_) => Ok(()),
    }
}

/// Sends a mail for which the operator waits. The error has the server's own words.
pub async fn send_now(options: &MailOptions, to: &str, content: &Content) -> Result<(), String> {
    let shown = Shown {
        allowed: TargetText::None,
        web_url: None,
        ack_token: None,
    };
    let mail = compose(&options.from, to, content, shown).map_err(|error| error.to_string())?;
    let sent = in_thread(options, move |server, domain| {
        server.send(&mail, domain, TEST_STEP_LIMIT)
    })
    .await;
    let server = &options.server;
    sent.map_err(|error| error.to_string())?
        .map_err(|(error, _)| {
            format!(
                "{}:{} has not taken the mail: {}",
                server.host,
                server.port,
                server.explain(&error)
            )
        })
}

/// Runs a conversation with the server. It may take minutes, and a stopping node would wait for a thread of tokio.
async fn in_thread<T: Send + 'static>(
    options: &MailOptions,
    talk: impl FnOnce(&MailServer, String) -> T + Send + 'static,
) -> Result<T, BoxError> {
    let server = options.server.clone();
    let domain = with_ascii_domain(&options.from.email).domain().to_owned();
    let (done, result) = tokio::sync::oneshot::channel();
    std::thread::Builder::new().spawn(move || drop(done.send(talk(&server, domain))))?;
    Ok(result.await?)
}

pub async fn send(
    options: &MailOptions,
    to: &str,
    sending: &Sending<'_>,
) -> Result<String, Failure> {
    let is_test = matches!(sending.content, Content::Test);
    let limit = if is_test { TEST_STEP_LIMIT } else { STEP_LIMIT };
    let shown = Shown {
        allowed: sending.target.text,
        web_url: sending.web_url.as_deref(),
        ack_token: sending.ack_token.as_deref(),
    };
    let mail = compose(&options.from, to, sending.content, shown).map_err(Failure::unsendable)?;
    let sent = in_thread(options, move |server, domain| {
        server.send(&mail, domain, limit)
    })
    .await;
    let Err((error, refuses_chat)) = sent.map_err(Failure::unsendable)? else {
        return Ok("the mail server has taken it".to_owned());
    };
    let mut detail = options.server.explain(&error).replace(to, "…");
    if let Ok(address) = to.parse() {
        detail = detail.replace(&with_ascii_domain(&address).to_string(), "…");
    }
    let Some(code) = error.status().map(u16::from) else {
        return Err(Failure::unreachable(detail));
    };
    Err(Failure {
        kind: if !error.is_permanent() {
            FailureKind::Passing(None)
        } else if refuses_chat {
            FailureKind::Unauthorized
        } else {
            FailureKind::Rejected
        },
        answer: format!("the mail server answers {code}"),
        detail,
    })
}

#[derive(Clone, Copy)]
struct Shown<'a> {
    /// How much of a message the reader may get.
    allowed: TargetText,
    web_url: Option<&'a str>,
    ack_token: Option<&'a str>,
}

fn compose(
    from: &Mailbox,
    to: &str,
    content: &Content,
    shown: Shown<'_>,
) -> Result<Message, BoxError> {
    let (subject, text) = subject_and_text(content, shown);
    let from = Mailbox::new(from.name.clone(), with_ascii_domain(&from.email));
    // Each attempt of each node has the same id for the same messages, so mail programs show one of them.
    let about = match content {
        Content::Messages(all) => {
            String::from_iter(all.iter().map(|excerpt| format!("{} ", excerpt.id)))
        }
        Content::Urgent(all) => {
            String::from_iter(all.iter().map(|excerpt| format!("urgent {}", excerpt.id)))
        }
        Content::Resolved(_)
        | Content::Code(_)
        | Content::Claim { .. }
        | Content::Test
        | Content::MailTest => getrandom::u64()
            .map_err(|error| error.to_string())?
            .to_string(),
    };
    let hash = blake3::hash(format!("{to} {about}").as_bytes());
    let id = format!("<{}@{}>", &hash.to_hex()[..32], from.email.domain());
    // It keeps absence notices from answering (RFC 3834).
    let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
    let mail = Message::builder()
        .from(from)
        .to(Mailbox::new(None, with_ascii_domain(&to.parse()?)))
        .subject(subject)
        .message_id(Some(id))
        .raw_header(HeaderValue::new(automatic, "auto-generated".to_owned()))
        .raw_header(HeaderValue::new(
            HeaderName::new_from_ascii_str("MIME-Version"),
            "1.0".to_owned(),
        ))
        .header(ContentType::TEXT_PLAIN);
    let importance = HeaderValue::new(
        HeaderName::new_from_ascii_str("Importance"),
        "high".to_owned(),
    );
    let mail = if content.is_urgent() {
        mail.raw_header(importance)
    } else {
        mail
    };
    Ok(mail.body(text)?)
}

fn subject_and_text(content: &Content, shown: Shown<'_>) -> (String, String) {
    let ack_link = shown.web_url.zip(shown.ack_token).map(|(web_url, token)| {
        let link = content.alert(shown.allowed).link(web_url, Some(token));
        format!("Acknowledge: {link}")
    });
    let all = match content {
        Content::Messages(all) | Content::Urgent(all) | Content::Resolved(all) => all,
        // The address is not confirmed, so the mail has nothing that the member has chosen.
        Content::Code(code) => {
            let text = format!(
                "Your code is {code}\n\nEnter it in the chat to get mail about messages that you have missed.\n\
                 If you have not asked for that, ignore this mail.\n"
            );
            return ("Your code for mail from the chat".to_owned(), text);
        }
        Content::Claim {
            team,
            name,
            link,
            until,
        } => {
            let chat = team.as_ref().map_or("the new chat".to_owned(), |team| {
                format!("the chat of {team}")
            });
            let text = format!(
                "Your channels and messages have moved to {chat}.\n\
                 Choose a password for your account {name} here:\n\n{link}\n\n\
                 The link works once, until {until}.\nIt opens your private messages, so do not pass it on.\n"
            );
            return (format!("Your account in {chat}"), text);
        }
        Content::Test | Content::MailTest => {
            let mut text = "Notifications from the chat reach this address.\n".to_owned();
            text.extend(ack_link.map(|link| format!("\n{link}\n")));
            return ("Test".to_owned(), text);
        }
    };
    let unlisted = all.len().saturating_sub(LISTED_MAX);
    let mut parts = Vec::from_iter((unlisted > 0).then(|| format!("{unlisted} earlier, and:")));
    for excerpt in &all[unlisted..] {
        let alert = excerpt.alert(shown.allowed);
        let link = shown.web_url.map(|web_url| alert.link(web_url, None));
        let quoted = alert
            .body
            .map(|body| format!("> {}", body.replace('\n', "\n> ")));
        let lines = [Some(alert.title), quoted, link].into_iter().flatten();
        parts.push(Vec::from_iter(lines).join("\n"));
    }
    parts.extend(ack_link);
    parts.push("To stop these mails, type /notify in the chat.\n".to_owned());
    let subject = match all.len() {
        _ if content.is_urgent() => subject_of_pages(all, shown.allowed),
        1 => "An unread message in the chat".to_owned(),
        count => format!("{count} unread messages in the chat"),
    };
    (subject, parts.join("\n\n"))
}

/// Mail programs fold mails with one subject into a conversation, where a new page is easy to miss. So the subject ends
/// with a short hash of the pages' ids. It has only as much of the newest page as the mail's text may have.
fn subject_of_pages(pages: &[Excerpt], allowed: TargetText) -> String {
    let mut subject = match pages.len() {
        1 => "A page in the chat".to_owned(),
        count => format!("{count} pages in the chat"),
    };
    let body = pages.last().and_then(|newest| newest.alert(allowed).body);
    if let Some(line) = body.as_deref().and_then(|body| body.lines().next()) {
        subject += ": ";
        subject.extend(line.chars().take(SUBJECT_TEXT_CHARS_MAX));
        subject.extend(line.chars().nth(SUBJECT_TEXT_CHARS_MAX).map(|_| '…'));
    }
    let ids = String::from_iter(pages.iter().map(|page| format!("{} ", page.id)));
    format!(
        "{subject} ({})",
        &blake3::hash(ids.as_bytes()).to_hex()[..6]
    )
}

#[cfg(test)]
mod tests {
    use chat_protocol::MessageId;

    use super::*;
    use crate::features::notifications::content::tests::excerpt;

    const PUBLIC_TEXTS: Shown<'_> = Shown {
        allowed: TargetText::Open,
        web_url: None,
        ack_token: None,
    };

    fn subject(nonce: u8, room: &str, text: &str) -> String {
        let page = Excerpt {
            id: MessageId::parse(&format!("p3x9q8hd72nb.{nonce}")).unwrap(),
            ..excerpt(room, text)
        };
        subject_and_text(&Content::Urgent(vec![page]), PUBLIC_TEXTS).0
    }

    #[test]
    fn each_page_has_its_own_subject_and_keeps_it_when_it_repeats() {
        for room in ["ops", "&leads"] {
            assert_eq!(subject(1, room, "down"), subject(1, room, "down"));
            assert_ne!(subject(1, room, "down"), subject(2, room, "down"));
        }
    }

    #[test]
    fn a_subject_has_the_first_line_of_a_page_only_if_the_text_may_have_it() {
        let start = |room, text: &str| {
            subject(1, room, text)
                .rsplit_once(" (")
                .unwrap()
                .0
                .to_owned()
        };
        assert_eq!(start("ops", "**down**\nagain"), "A page in the chat: down");
        assert_eq!(start("&leads", "the merger is off"), "A page in the chat");
        let longest = "ä".repeat(SUBJECT_TEXT_CHARS_MAX);
        assert!(start("ops", &longest).ends_with(&longest));
        assert!(start("ops", &format!("{longest}x")).ends_with(&format!("{longest}…")));
    }

    #[test]
    fn a_mail_between_international_domains_is_all_ascii() {
        let to = check_mail_address("ann@Bücher.example").unwrap();
        let from = "Chat <chat@пример.рф>".parse().unwrap();
        let mail = compose(&from, &to, &Content::MailTest, PUBLIC_TEXTS).unwrap();
        let envelope = mail.envelope();
        assert_eq!(envelope.to()[0].to_string(), "ann@xn--bcher-kva.example");
        assert_eq!(envelope.from().unwrap().domain(), "xn--e1afmkfd.xn--p1ai");
        assert!(mail.formatted().is_ascii());
    }

    #[test]
    fn mail_to_another_machine_is_encrypted_unless_the_url_turns_that_off() {
        for (url, server) in [
            ("smtp://me:a%2Fb@mail.example", "mail.example:587 StartTls"),
            ("smtps://mail.example/", "mail.example:465 FromTheStart"),
            ("smtp://mail.example?tls=off", "mail.example:25 None"),
            ("smtp://localhost", "localhost:25 None"),
            ("smtp://localhost:587", "localhost:587 IfOffered"),
            ("smtp://localhost?tls=required", "localhost:587 StartTls"),
            ("smtp://[::1]:2525", "::1:2525 None"),
        ] {
            assert_eq!(format!("{:?}", url.parse::<MailServer>().unwrap()), server);
        }
        for wrong in [
            "mail.example",
            "https://mail.example",
            "smtp://a?tls=on",
            "smtp://me@a",
        ] {
            assert!(wrong.parse::<MailServer>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_members_address_is_one_mailbox_at_a_named_domain() {
        assert_eq!(
            check_mail_address(" ann+chat@example.org").unwrap(),
            "ann+chat@example.org"
        );
        for wrong in [
            "ann",
            "root@localhost",
            "ann@[10.0.0.1]",
            "ann@10.0.0.1",
            "ann@１０.０.０.１",
            "root@ｌｏｃａｌｈｏｓｔ",
            "ann%inner@example.org",
            "ann@example.org, bob@example.org",
            "ann@example.org\r\nBcc: bob@example.org",
        ] {
            assert!(check_mail_address(wrong).is_err(), "{wrong}");
        }
    }
}
