//! The browser UI's files. `build.rs` compresses and embeds them.

use std::collections::HashMap;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, StatusCode, header};
use axum::response::IntoResponse;
use bytes::Bytes;

use super::accept_encoding::{AcceptEncoding, Coding};

/// A file as `build.rs` lists it. A compressed form is included only if it is smaller than the original.
struct File {
    path: &'static str,
    plain: &'static [u8],
    brotli: Option<&'static [u8]>,
    gzip: Option<&'static [u8]>,
}

/// The files that `npm run build` creates.
const DIST_FILES: &[File] = include!(concat!(env!("OUT_DIR"), "/assets.rs"));

/// The folder of files whose names contain a hash of their content. Browsers may cache these files forever.
const HASHED_FOLDER: &str = "assets/";

/// The files of the browser UI, by path.
#[derive(Debug)]
pub struct Assets(HashMap<&'static str, Asset>);

#[derive(Debug)]
struct Asset {
    content_type: HeaderValue,
    cache: HeaderValue,
    /// The compressed forms, the smallest first.
    compressed: Vec<Variant>,
    plain: Variant,
}

#[derive(Debug)]
struct Variant {
    coding: Coding,
    bytes: Bytes,
    /// Each encoding has its own `ETag`, because the bytes differ.
    etag: HeaderValue,
}

impl Assets {
    /// Indexes the embedded files by path, and computes their `ETag`s.
    pub fn load() -> Assets {
        Assets(DIST_FILES.iter().map(|f| (f.path, Asset::new(f))).collect())
    }

    /// Returns the file at `path`, if it exists. `/` means `index.html`.
    pub fn get(&self, path: &str, asked: &HeaderMap) -> Option<Response<Body>> {
        let path = match path.trim_start_matches('/') {
            "" => "index.html",
            path => path,
        };
        Some(self.0.get(path)?.respond(asked))
    }
}

impl Asset {
    fn new(file: &File) -> Asset {
        let cache = if file.path.starts_with(HASHED_FOLDER) {
            "public, max-age=31536000, immutable"
        } else {
            "no-cache"
        };
        let hash = blake3::hash(file.plain).to_hex();
        let variant = |coding: Coding, bytes| Variant {
            coding,
            bytes: Bytes::from_static(bytes),
            etag: header_value(&format!("\"{}{}\"", &hash[..16], coding.etag_suffix())),
        };
        let compressed = [
            file.brotli.map(|bytes| variant(Coding::Brotli, bytes)),
            file.gzip.map(|bytes| variant(Coding::Gzip, bytes)),
        ];
        Asset {
            content_type: HeaderValue::from_static(content_type(file.path)),
            cache: HeaderValue::from_static(cache),
            compressed: compressed.into_iter().flatten().collect(),
            plain: variant(Coding::Plain, file.plain),
        }
    }

    fn respond(&self, asked: &HeaderMap) -> Response<Body> {
        let taken = AcceptEncoding::from_headers(asked);
        let variant = taken.best(&self.compressed, &self.plain, |variant| variant.coding);
        let known = asked
            .get_all(header::IF_NONE_MATCH)
            .iter()
            .filter_map(|tags| tags.to_str().ok())
            .flat_map(|tags| tags.split(','))
            .map(|tag| tag.trim().trim_start_matches("W/").as_bytes())
            .any(|tag| tag == variant.etag.as_bytes() || tag == b"*");
        let mut response = if known {
            StatusCode::NOT_MODIFIED.into_response()
        } else {
            Response::new(Body::from(variant.bytes.clone()))
        };
        let headers = response.headers_mut();
        headers.insert(header::ETAG, variant.etag.clone());
        headers.insert(header::CACHE_CONTROL, self.cache.clone());
        headers.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
        if !known {
            headers.insert(header::CONTENT_TYPE, self.content_type.clone());
            if let Some(name) = variant.coding.name() {
                headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(name));
            }
        }
        response
    }
}

/// The type of a file whose ending `content_type` does not know.
const UNKNOWN_TYPE: &str = "application/octet-stream";

fn content_type(path: &str) -> &'static str {
    match path.rsplit('.').next() {
        Some("css") => "text/css; charset=utf-8",
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("png") => "image/png",
        Some("svg") => "image/svg+xml",
        Some("webmanifest") => "application/manifest+json",
        Some(_) | None => UNKNOWN_TYPE,
    }
}

fn header_value(text: &str) -> HeaderValue {
    HeaderValue::from_str(text).unwrap_or(HeaderValue::from_static("application/octet-stream"))
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    fn asked(name: header::HeaderName, text: &str) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(name, text.parse().unwrap());
        headers
    }

    #[test]
    fn every_file_of_the_page_has_a_known_type() {
        for file in DIST_FILES {
            assert_ne!(content_type(file.path), UNKNOWN_TYPE, "{}", file.path);
        }
    }

    #[test]
    fn the_page_is_revalidated_and_its_hashed_assets_are_cached_forever() {
        let assets = Assets::load();
        let page = assets.get("/", &HeaderMap::new()).unwrap();
        assert_eq!(page.headers()[header::CACHE_CONTROL], "no-cache");
        assert_eq!(
            page.headers()[header::CONTENT_TYPE],
            "text/html; charset=utf-8"
        );
        let hashed = assets.0.keys().find(|path| path.ends_with(".css")).unwrap();
        let style = assets.get(hashed, &HeaderMap::new()).unwrap();
        let cache = style.headers()[header::CACHE_CONTROL].to_str().unwrap();
        assert!(cache.contains("immutable"), "{cache}");
        assert!(assets.get("/nothing", &HeaderMap::new()).is_none());
        assert!(assets.get("/../Cargo.toml", &HeaderMap::new()).is_none());
    }

    #[test]
    fn a_file_is_sent_compressed_unless_the_browser_already_has_it() {
        let assets = Assets::load();
        // Takes the largest file, because compression does not shrink files of a few hundred bytes.
        let asset = assets
            .0
            .values()
            .max_by_key(|asset| asset.plain.bytes.len());
        let asset = asset.unwrap();
        let mut tags = Vec::new();
        for (accepted, coding) in [
            ("gzip, deflate, br, zstd", Some("br")),
            ("br;q=0.2, gzip;q=0.8", Some("gzip")),
            ("gzip;q=0, br;q=0", None),
        ] {
            let asked_so = asked(header::ACCEPT_ENCODING, accepted);
            let answer = asset.respond(&asked_so);
            let given = answer.headers().get(header::CONTENT_ENCODING);
            let given = given.map(|coding| coding.to_str().unwrap());
            assert_eq!(given, coding, "{accepted}");
            assert_eq!(answer.headers()[header::VARY], "accept-encoding");
            let tag = answer.headers()[header::ETAG].to_str().unwrap().to_owned();
            let mut again = asked_so;
            let tags_held = format!("\"x\", W/{tag}").parse().unwrap();
            again.insert(header::IF_NONE_MATCH, tags_held);
            let again = asset.respond(&again);
            assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
            assert_eq!(again.headers()[header::VARY], "accept-encoding");
            tags.push(tag);
        }
        tags.dedup();
        assert_eq!(tags.len(), 3, "a tag for each coding: {tags:?}");
        // The browser has cached the gzip form and requests the Brotli form, so it needs the whole file.
        let mut other = asked(header::ACCEPT_ENCODING, "br");
        other.insert(header::IF_NONE_MATCH, tags[1].parse().unwrap());
        assert_eq!(asset.respond(&other).status(), StatusCode::OK);
    }

    #[test]
    fn the_compressed_assets_decompress_to_the_original_files() {
        for file in DIST_FILES {
            if let Some(gzip) = file.gzip {
                let mut plain = Vec::new();
                let mut decoder = flate2::read::GzDecoder::new(gzip);
                decoder.read_to_end(&mut plain).unwrap();
                assert!(plain == file.plain, "{}", file.path);
            }
            if let Some(brotli) = file.brotli {
                let mut plain = Vec::new();
                brotli::BrotliDecompress(&mut &*brotli, &mut plain).unwrap();
                assert!(plain == file.plain, "{}", file.path);
                assert!(file.gzip.is_none_or(|gzip| brotli.len() < gzip.len()));
            }
        }
    }
}
