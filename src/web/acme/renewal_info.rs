//! Asks the authority when to renew (RFC 9773). Before it revokes certificates, it names an early time.

use std::time::Duration;

use instant_acme::{Account, AccountCredentials, CertificateIdentifier};
use rustls::pki_types::CertificateDer;

use super::folder::{self, Folder};
use super::http::Http;

/// How often the bridge asks, in seconds: as the authority says within the first two, and otherwise by the third.
const ASK_EVERY_S_MIN: u64 = 60;
const ASK_EVERY_S_MAX: u64 = 24 * 3600;
pub(super) const ASK_EVERY_S: i64 = 6 * 3600;

#[derive(Debug)]
pub(super) struct Advice {
    /// In seconds since the epoch.
    pub renews_at: i64,
    pub certificate: CertificateIdentifier<'static>,
}

/// Returns the advice, and after how many seconds to ask again. Many authorities give none.
pub(super) async fn ask(
    folder: &Folder,
    certificate: &CertificateDer<'_>,
) -> Option<(Advice, i64)> {
    let id = CertificateIdentifier::try_from(certificate)
        .ok()?
        .into_owned();
    let credentials = folder::read(&folder.account, |text| {
        serde_json::from_str::<AccountCredentials>(text)
    })?;
    let builder = Account::builder_with_http(Box::new(Http::default()));
    let account = builder.from_credentials(credentials).await.ok()?;
    let answer = account.renewal_info(&id).await;
    let (info, again) = answer
        .inspect_err(|error| tracing::debug!(%error, "no renewal information"))
        .ok()?;
    let window = &info.suggested_window;
    let start = window.start.unix_timestamp();
    let end = window.end.unix_timestamp();
    // A time in the window that differs between bridges, and stays the same for one.
    let hash = blake3::hash(certificate);
    let share = i64::from(hash.as_bytes()[0]);
    let advice = Advice {
        renews_at: start + (end - start).max(0) * share / 256,
        certificate: id,
    };
    let again = again.clamp(
        Duration::from_secs(ASK_EVERY_S_MIN),
        Duration::from_secs(ASK_EVERY_S_MAX),
    );
    Some((advice, again.as_secs() as i64))
}
